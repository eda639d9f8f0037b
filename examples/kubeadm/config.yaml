# What kubeadm publishes for the machines that join. See docs/guides/upstream-kubelet.md.
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v1.34.3 # that of your kubeadm
controlPlaneEndpoint: 10.0.0.1:6443 # a server, or the virtual address
networking: { podSubnet: 10.244.0.0/16, serviceSubnet: 10.96.0.0/16, dnsDomain: cluster.local }
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
serverTLSBootstrap: true # servers refuse a kubelet that signs its own certificate
clusterDNS: [10.96.0.11] # the Service in objects.yaml
