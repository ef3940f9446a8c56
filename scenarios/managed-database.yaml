hadr: 1
title: A booking service on a managed database
question: The database has an SLA of 99.95%. Can the service reach 99.9%?

places:
  frankfurt: {zones: 3}

users:
  guests: {rate: 800 requests/s, enter: api}

services:
  api:
    instances: 6
    capacity_each: 200 requests/s
    overload: serve
    health_check: aws-alb
    needs: {database: {}, mail: {then: limited}}
  database: {sla: 99.95 %}
  mail:     {sla: 99.9 %}

features:
  booking:      {works_in_limited_mode: true}
  confirmation: {}

objectives:
  three nines: {availability: 99.9 %}

what_if:
  a better database: {services: {database: {sla: 99.99 %}}}
