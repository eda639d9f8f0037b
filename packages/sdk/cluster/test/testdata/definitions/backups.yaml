apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: backups.example.com }
spec:
  group: example.com
  scope: Namespaced
  names: { kind: Backup, plural: backups }
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            metadata: { type: object }
            spec:
              type: object
              required: [mode]
              properties:
                mode: { type: string, enum: [full, incremental] }
                schedule: { type: string, description: "Such as */5 * * * *." }
                max-size: { x-kubernetes-int-or-string: true }
                keep: { type: integer, nullable: true }
                labels: { type: object, additionalProperties: { type: string } }
                targets: { type: array, items: { type: object, properties: { url: { type: string } } } }
                extra: { type: object, x-kubernetes-preserve-unknown-fields: true }
            status:
              type: object
              properties:
                job: { type: string }
    - name: v1beta1
      served: true
      storage: false
      schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
