hadr: 1
title: A server with uncertain failure data
question: How uncertain is the annual downtime, and which objectives are met regardless?
sources: ["All times are invented, as examples of rough estimates"]

services:
  server:   {failures: {crash: {mtbf: {between: [300 h, 1200 h]}, mttr: 1 h}}}
  database: {instances: 2, failures: {}, failover: {decided_by: dba, promotion: {between: [16 s, 96 s]}}}
users: {staff: {count: 10, enter: server}, buyers: {count: 10, enter: database}}
people: {dba: {notice: 0 s, decide: 0 s}}
incidents: {the leader dies: {at: 1 h, kill: database/1, for: 1 day}}
objectives:
  three nines: {availability: {at_least: 99.8 %, of: staff}}
  two nines:   {availability: {at_least: 99 %, of: staff}}
  a minute:    {rto: {at_most: 1 min, of: buyers}}
  two minutes: {rto: {at_most: 2 min, of: buyers}}
