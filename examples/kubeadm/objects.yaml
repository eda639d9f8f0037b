# Lets the servers ask Kubernetes' own kubelets for logs and exec.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: trireme-kubelet-client }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:kubelet-api-admin" }
subjects: [{ apiGroup: rbac.authorization.k8s.io, kind: User, name: kube-apiserver-kubelet-client }]
---
# The Service with this name gets the DNS servers of Trireme's nodes as its endpoints.
apiVersion: v1
kind: Service
metadata: { name: trireme-dns-remote, namespace: kube-system }
spec:
  clusterIP: 10.96.0.11
  ports:
    - { name: dns, port: 53, protocol: UDP }
    - { name: dns-tcp, port: 53, protocol: TCP }
