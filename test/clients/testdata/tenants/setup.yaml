apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: tenants.example.com }
spec:
  group: example.com
  scope: Namespaced
  names: { kind: Tenant, plural: tenants }
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
---
{ apiVersion: v1, kind: ConfigMap, metadata: { name: registry } }
---
{ apiVersion: v1, kind: ServiceAccount, metadata: { name: tenants } }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: tenants }
# Without a bug, the operator updates no Tenant and deletes no Job.
rules:
  - { apiGroups: [example.com], resources: [tenants], verbs: [list, watch, update] }
  - { apiGroups: [example.com], resources: [tenants/status], verbs: [update] }
  - { apiGroups: [""], resources: [configmaps], verbs: [get, create, update] }
  - { apiGroups: [batch], resources: [jobs], verbs: [create, delete] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: tenants }
subjects: [{ kind: ServiceAccount, name: tenants, namespace: default }]
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: tenants }
