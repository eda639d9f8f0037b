# Two tenants.
{ apiVersion: example.com/v1, kind: Tenant, metadata: { name: a }, spec: { plan: free } }
---
{ apiVersion: example.com/v1, kind: Tenant, metadata: { name: b }, spec: { plan: free } }
