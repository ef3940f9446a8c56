hadr: 1
title: A quorum of three in one rack
question: How much downtime do a shared rack and common-cause failures add?

places:
  hall: {zones: [rack-a, rack-b, rack-c], failures: {}}

services:
  quorum: {in: rack-a, instances: 3, min_available: 2}

users:
  clients: {rate: 100 requests/s, enter: quorum}

what_if:
  three racks:              {services: {quorum: {in: hall}}}
  failures seldom in common: {services: {quorum: {in: hall, failures: {crash: {beta: 0.15 %}}}}}
  failures often in common:  {services: {quorum: {in: hall, failures: {crash: {beta: 21 %}}}}}
