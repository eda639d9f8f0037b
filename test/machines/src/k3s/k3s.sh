#!/bin/sh
# The service of the stand-in for k3s: k3s.sh PROGRAMS MACHINE [KINE]. Machine 1 is the server.
# As with k3s, containerd ends with the service, and the containers do not.
set -eu
bin=$1 number=$2 kine=${3:-}
data=/var/lib/rancher/k3s
tls=$data/server/tls
admin=/etc/rancher/k3s/k3s.yaml
pids=
trap 'kill -KILL $pids || :; wait; exit' TERM

start() {
  "$@" >> "/var/log/$(basename "$1").log" 2>&1 &
  pids="$pids $!"
}

# The kubelet insists on these values, which belong to the real machine. So it sees files in their place.
mkdir -p /run/k3s
for pair in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
  kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
  echo "${pair#*=}" > "/run/k3s/${pair##*/}"
  mount --bind "/run/k3s/${pair##*/}" "/proc/sys/${pair%=*}"
done
ip route replace "10.42.$((3 - number)).0/24" via "10.0.0.$((3 - number))"

start $data/data/current/bin/containerd -c $data/agent/etc/containerd/config.toml -a /run/k3s/containerd/containerd.sock \
  --state /run/k3s/containerd --root $data/agent/containerd
if [ "$number" = 1 ]; then
  cd $data/server
  if [ -n "$kine" ]; then start "$kine" --listen-address 127.0.0.1:2379 --metrics-bind-address 0; else start etcd; fi
  start "$bin/kube-apiserver" --etcd-servers http://127.0.0.1:2379 --advertise-address 10.0.0.1 --authorization-mode Node,RBAC \
    --watch-cache=false --service-cluster-ip-range 10.43.0.0/16 --client-ca-file $tls/client-ca.crt \
    --tls-cert-file $tls/serving-kube-apiserver.crt --tls-private-key-file $tls/serving-kube-apiserver.key \
    --service-account-key-file $tls/service.key --service-account-signing-key-file $tls/service.key \
    --service-account-issuer https://kubernetes.default.svc.cluster.local --api-audiences https://kubernetes.default.svc.cluster.local,k3s
fi
# The agent of k3s, too, waits until its server accepts it.
for _ in $(seq 900); do
  if "$bin/kubectl" --kubeconfig $data/agent/kubelet.kubeconfig --request-timeout 3s get --raw /readyz > /dev/null 2>&1; then break; fi
  sleep 2
done
if [ "$number" = 1 ]; then
  start "$bin/kube-controller-manager" --kubeconfig $admin --leader-elect=false --secure-port 0 \
    --service-account-private-key-file $tls/service.key --root-ca-file $tls/server-ca.crt
  start "$bin/kube-scheduler" --kubeconfig $admin --leader-elect=false --secure-port 0
fi
for _ in $(seq 60); do [ -S /run/k3s/containerd/containerd.sock ] || sleep 1; done
start "$bin/kubelet" --config $data/agent/kubelet.json --kubeconfig $data/agent/kubelet.kubeconfig --node-ip "10.0.0.$number"
start "$bin/kube-proxy" --kubeconfig $data/agent/kubeproxy.kubeconfig --cluster-cidr 10.42.0.0/16 --conntrack-max-per-core 0 --oom-score-adj 0
wait
