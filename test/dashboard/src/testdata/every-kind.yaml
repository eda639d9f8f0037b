# An object named "sample" of each built-in kind that a cluster does not make itself. every-kind.ts adds those with keys.
apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: Namespace
    metadata: { name: sample, labels: { team: blue }, annotations: { example.com/contact: ada@example.com } }
  - apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: { name: samples.example.com }
    spec:
      group: example.com
      scope: Namespaced
      names: { plural: samples, kind: Sample }
      versions:
        - name: v1
          served: true
          storage: true
          schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
  - apiVersion: v1
    kind: ServiceAccount
    metadata: &named { name: sample, namespace: sample }
    imagePullSecrets: [{ name: registry-login }]
  - { apiVersion: v1, kind: ConfigMap, metadata: *named, data: { colour: teal }, binaryData: { logo: AAECAwQFBg== } }
  - apiVersion: v1
    kind: LimitRange
    metadata: *named
    spec:
      limits:
        - type: Container
          min: { cpu: 3m }
          max: { memory: 3Gi }
          default: { cpu: 210m, memory: 96Mi }
          defaultRequest: { cpu: 35m, memory: 48Mi }
          maxLimitRequestRatio: { cpu: '17' }
  - apiVersion: v1
    kind: ResourceQuota
    metadata: *named
    spec: { hard: { pods: '40', requests.cpu: '3' } }
  - { apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: &global { name: sample }, value: 731, description: For shops }
  - { apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: *global, handler: runsc, overhead: { podFixed: { cpu: 15m } } }
  - apiVersion: storage.k8s.io/v1
    kind: StorageClass
    metadata: *global
    provisioner: disks.example.com
    parameters: { diskType: fast }
    mountOptions: [noatime]
    allowedTopologies: [{ matchLabelExpressions: [{ key: zone, values: [north] }] }]
  - apiVersion: v1
    kind: PersistentVolume
    metadata: *global
    spec: { capacity: { storage: 7Gi }, accessModes: [ReadWriteOnce], storageClassName: sample, hostPath: { path: /srv/sample } }
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: *named
    spec: { accessModes: [ReadWriteOnce], storageClassName: sample, resources: { requests: { storage: 5Gi } } }
  - apiVersion: v1
    kind: Pod
    metadata: { name: sample, namespace: sample, labels: { app: single } }
    spec:
      serviceAccountName: sample
      priorityClassName: sample
      nodeSelector: { kubernetes.io/os: linux }
      tolerations: [{ key: dedicated, value: shops, effect: NoSchedule }]
      securityContext: { runAsNonRoot: true, seccompProfile: { type: RuntimeDefault } }
      topologySpreadConstraints:
        - { maxSkew: 4, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: { matchLabels: { app: single } } }
      initContainers: [{ name: migrate, image: 'web:1', command: [echo, migrated] }]
      containers:
        - name: server
          image: 'web:1'
          args: [--workers=12]
          ports: [{ name: http, containerPort: 8080, hostPort: 18080 }]
          resources: { requests: { cpu: 750m, memory: 900Mi }, limits: { cpu: '2', memory: 2Gi } }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          envFrom: [{ configMapRef: { name: sample }, prefix: SHOP_ }]
          env:
            - { name: MODE, value: production }
            - { name: PASSWORD, valueFrom: { secretKeyRef: { name: sample, key: phrase } } }
            - { name: OWN_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
          readinessProbe: { httpGet: { path: /healthz, port: http }, periodSeconds: 7, timeoutSeconds: 2 }
          livenessProbe: { tcpSocket: { port: 8080 }, initialDelaySeconds: 13, failureThreshold: 6 }
          volumeMounts: [{ name: data, mountPath: /var/shop }, { name: settings, mountPath: /etc/shop, readOnly: true }]
      volumes:
        - { name: data, persistentVolumeClaim: { claimName: sample } }
        - { name: settings, configMap: { name: sample } }
        - { name: scratch, emptyDir: { sizeLimit: 19Mi } }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: *named
    spec:
      replicas: 2
      selector: { matchLabels: { app: web } }
      template:
        metadata: { labels: { app: web }, annotations: { scrape: often } }
        spec: &pod { containers: [{ name: server, image: 'web:1', ports: [{ name: http, containerPort: 8080 }] }] }
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata: *named
    spec:
      selector: { matchLabels: { app: db } }
      template: { metadata: { labels: { app: db } }, spec: *pod }
      volumeClaimTemplates:
        - { metadata: { name: tables }, spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 11Mi } } } }
  - apiVersion: apps/v1
    kind: DaemonSet
    metadata: *named
    spec: { selector: { matchLabels: { app: agent } }, template: { metadata: { labels: { app: agent } }, spec: *pod } }
  - { apiVersion: v1, kind: ReplicationController, metadata: *named, spec: { template: { metadata: { labels: { app: old } }, spec: *pod } } }
  - { apiVersion: v1, kind: PodTemplate, metadata: *named, template: { spec: *pod } }
  - apiVersion: batch/v1
    kind: Job
    metadata: *named
    spec: &job
      activeDeadlineSeconds: 905
      template: { spec: { restartPolicy: Never, containers: [{ name: report, image: 'web:1', command: [echo, written] }] } }
  - apiVersion: batch/v1
    kind: CronJob
    metadata: *named
    spec: { schedule: 17 4 29 2 *, concurrencyPolicy: Forbid, jobTemplate: { metadata: { labels: { app: report } }, spec: *job } }
  - apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata: *named
    spec:
      scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: sample }
      minReplicas: 2
      maxReplicas: 9
      metrics: [{ type: Resource, resource: { name: cpu, target: { type: Utilization, averageUtilization: 85 } } }]
  - { apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: *named, spec: { minAvailable: 1, selector: { matchLabels: { app: web } } } }
  - apiVersion: v1
    kind: Service
    metadata: *named
    spec: { type: NodePort, selector: { app: web }, ports: [{ name: web, port: 80, targetPort: http }, { name: metrics, port: 9090 }] }
  - apiVersion: networking.k8s.io/v1
    kind: Ingress
    metadata: *named
    spec:
      tls: [{ hosts: [shop.example], secretName: sample }, { hosts: [admin.example], secretName: sample }]
      rules:
        - host: shop.example
          http: { paths: [{ path: /cart, pathType: Prefix, backend: { service: { name: sample, port: { number: 80 } } } }] }
  - apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: *named
    spec:
      podSelector: { matchLabels: { app: db } }
      policyTypes: [Ingress, Egress]
      ingress:
        - ports: [{ port: 5432 }, { port: 7000, endPort: 7010, protocol: UDP }]
          from:
            - podSelector: { matchLabels: { app: web } }
            - { namespaceSelector: {}, podSelector: { matchExpressions: [{ key: role, operator: In, values: [backup] }] } }
            - ipBlock: { cidr: 192.0.2.0/24, except: [192.0.2.128/25] }
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: Role
    metadata: *named
    rules:
      - { apiGroups: [''], resources: [configmaps], resourceNames: [flags], verbs: [get, update] }
      - { apiGroups: [''], resources: [pods, services], verbs: [get, list, watch] }
      - { apiGroups: [''], resources: [pods/portforward, services/proxy], verbs: [get, create] }
      - { apiGroups: [apps], resources: [deployments/scale], verbs: [patch] }
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: RoleBinding
    metadata: *named
    roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: sample }
    subjects: [{ kind: ServiceAccount, name: sample }, { kind: User, name: ada }]
  - { apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: *global, rules: [{ nonResourceURLs: [/metrics], verbs: [get] }] }
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRoleBinding
    metadata: *global
    roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: sample }
    subjects: [{ kind: Group, name: 'system:serviceaccounts:sample' }]
  - { apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: *named, spec: { holderIdentity: first, leaseDurationSeconds: 45 } }
  - { apiVersion: storage.k8s.io/v1, kind: CSIDriver, metadata: *global, spec: { podInfoOnMount: true } }
  - apiVersion: storage.k8s.io/v1
    kind: CSINode
    metadata: *global
    spec: { drivers: [{ name: disks.example.com, nodeID: n-17, topologyKeys: [zone], allocatable: { count: 23 } }] }
  - { apiVersion: storage.k8s.io/v1, kind: CSIStorageCapacity, metadata: *named, storageClassName: sample, capacity: 3Ti }
  - apiVersion: storage.k8s.io/v1
    kind: VolumeAttachment
    metadata: { name: sample, finalizers: [example.com/detach] }
    spec: { attacher: disks.example.com, nodeName: elsewhere, source: { persistentVolumeName: other } }
  - { apiVersion: storage.k8s.io/v1, kind: VolumeAttributesClass, metadata: *global, driverName: disks.example.com, parameters: { iops: '4000' } }
  - apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicy
    metadata: *global
    spec:
      matchConstraints:
        resourceRules: &unused [{ apiGroups: [unused.example.com], apiVersions: [v1], operations: [CREATE], resources: [things] }]
      validations: [{ expression: object.spec.size < 5, message: Too large }]
  - apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicyBinding
    metadata: *global
    spec: { policyName: sample, validationActions: [Deny] }
  - apiVersion: admissionregistration.k8s.io/v1
    kind: MutatingAdmissionPolicy
    metadata: *global
    spec:
      matchConstraints: { resourceRules: *unused }
      reinvocationPolicy: Never
      mutations: [{ patchType: JSONPatch, jsonPatch: { expression: '[JSONPatch{op: "remove", path: "/spec/size"}]' } }]
  - { apiVersion: admissionregistration.k8s.io/v1, kind: MutatingAdmissionPolicyBinding, metadata: *global, spec: { policyName: sample } }
  - apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingWebhookConfiguration
    metadata: *global
    webhooks: &webhooks
      - name: check.example.com
        rules: *unused
        clientConfig: { service: { namespace: sample, name: sample, path: /check } }
        admissionReviewVersions: [v1]
        sideEffects: None
  - { apiVersion: admissionregistration.k8s.io/v1, kind: MutatingWebhookConfiguration, metadata: *global, webhooks: *webhooks }
  - apiVersion: resource.k8s.io/v1
    kind: DeviceClass
    metadata: *global
    spec: { selectors: [{ cel: { expression: device.driver == "gpu.example.com" } }] }
  - apiVersion: resource.k8s.io/v1
    kind: DeviceTaintRule
    metadata: *global
    spec: { deviceSelector: { driver: gpu.example.com }, taint: { key: example.com/hot, effect: NoSchedule } }
  - apiVersion: resource.k8s.io/v1
    kind: ResourceClaim
    metadata: *named
    spec: &claim { devices: { requests: [{ name: gpu, exactly: { deviceClassName: sample } }] } }
  - { apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: *named, spec: { spec: *claim } }
  - apiVersion: resource.k8s.io/v1
    kind: ResourceSlice
    metadata: *global
    spec:
      driver: gpu.example.com
      allNodes: true
      pool: { name: rack, generation: 1, resourceSliceCount: 1 }
      devices: [{ name: gpu-0, attributes: { model: { string: large } }, capacity: { memory: { value: 80Gi } } }]
  - { apiVersion: storagemigration.k8s.io/v1, kind: StorageVersionMigration, metadata: *global, spec: { resource: { group: '', resource: podtemplates } } }
  - apiVersion: example.com/v1
    kind: Sample
    metadata: *named
    spec: { instances: 3, storage: { size: 20Gi, storageClassName: sample }, users: [{ name: shop, roles: [read, write] }] }
    status:
      primary: sample-1
      conditions:
        - { type: Ready, status: 'False', reason: ReplicaLags, message: sample-2 is 40 s behind, observedGeneration: 1, lastTransitionTime: '2026-03-01T10:00:00Z' }
