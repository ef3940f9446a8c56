hadr: 1
title: How fast does each product fail over?
question: The primary's server stops responding, or its process is killed. How long do writes wait?

places:
  datacenter: {zones: 3}

services:
  store: {instances: 3, failover: patroni}

users:
  application: {rate: 100 writes/s, enter: store}

incidents:
  process killed: {kill: store/1}

what_if:
  pg-auto-failover:  {services: {store: {failover: pg-auto-failover}}}
  sql-mirroring:     {services: {store: {instances: 2, failover: {like: sql-mirroring, witness: managed}}}}
  etcd:              {services: {store: {failover: etcd}}}
  consul:            {services: {store: {failover: consul}}}
  mongodb:           {services: {store: {failover: mongodb}}}
  group-replication: {services: {store: {failover: group-replication}}}
  galera:            {services: {store: {failover: galera}}}
  redis-sentinel:    {services: {store: {failover: redis-sentinel}}}
  aurora:            {services: {store: {failover: aurora}}}
  rds-multi-az:      {services: {store: {instances: 2, failover: rds-multi-az}}}
  elasticache:       {services: {store: {failover: elasticache}}}
  cloudnative-pg:    {services: {store: {failover: cloudnative-pg}}}
  keepalived:        {services: {store: {failover: keepalived}}}
  always-on:         {services: {store: {failover: always-on}}}
  exchange-dag:      {services: {store: {failover: exchange-dag}}}
  orchestrator:      {services: {store: {failover: orchestrator}}}
  pacemaker:         {services: {store: {failover: pacemaker}}}
  lync-front-end-pool: {services: {store: {failover: lync-front-end-pool}}}
  kafka:             {services: {store: {failover: kafka}}}
  drbd:              {services: {store: {instances: 2, failover: drbd}}}
  lync-pool-pairing: {services: {store: {instances: 2, failover: lync-pool-pairing}}}
