import { writeFileSync } from 'node:fs';
import { eventually, waitLimit } from '@trireme/programs';
import type { Machine } from '../machine.ts';

export const oldKubeconfig = '--kubeconfig /etc/rancher/k3s/k3s.yaml';
export const storageOf = (claim: string): string => `/var/lib/rancher/k3s/storage/pvc-${claim}_default_${claim}`;

const scripts = {
  db: `[ -d /data/pg ] || initdb -U app -A trust /data/pg
echo 'host all all all trust' > /data/pg/pg_hba.conf
exec postgres -D /data/pg -h '*' -k /tmp`,
  // Each line is an acknowledged row: its number, and the time.
  writer: `trap exit TERM
while sleep 0.5; do
  PGCONNECT_TIMEOUT=2 timeout 10 psql -qAt -h 10.43.0.50 -U app postgres -c "create table if not exists rows (id serial, at bigint);
    insert into rows (at) values (extract(epoch from now()) * 1000) returning *" >> /shared/rows && touch /data/used
done`,
  operator: `trap exit TERM; cd /var/run/secrets/kubernetes.io/serviceaccount
url=https://10.43.0.1/apis/example.test/v1/namespaces/default/widgets/w
ask() { curl -sm 5 --cacert ca.crt -H "Authorization: Bearer $(cat token)" -H Content-Type:application/merge-patch+json "$@"; }
while sleep 2; do
  size=$(ask $url | sed -n 's/^ *"size": *\\([0-9]*\\).*/\\1/p; s/.*[{]"size":\\([0-9]*\\).*/\\1/p')
  ask -X PATCH -d '{"status":{"seen":'$size'}}' $url/status > /dev/null
done`,
};

/** The pod uses the programs of the machine. It holds a lock in `shared`, and leaves the file `twice` there if another has it. */
function workload(kind: string, name: keyof typeof scripts, node: string, shared: string): object {
  const paths = ['/usr', '/lib', '/lib64', '/etc/passwd', shared];
  const start = `PATH=$(echo /usr/lib/postgresql/*/bin | tr ' ' :):/bin:/usr/bin
exec 9> /shared/${name}.lock; /usr/bin/flock -n 9 || echo ${name} >> /shared/twice\n`;
  const data = name === 'operator' ? { emptyDir: {} } : { persistentVolumeClaim: { claimName: name } };
  const mounts = paths.map((path, i) =>
    path === shared ? { name: `v${i}`, mountPath: '/shared' } : { name: `v${i}`, mountPath: path, readOnly: true },
  );
  const container = {
    ...{ name, image: 'example.test/base:1', command: ['/bin/sh', '-c', start + scripts[name]] },
    lifecycle: { preStop: { exec: { command: ['/bin/sh', '-c', `echo ${name} >> /shared/hooks`] } } },
    volumeMounts: [{ name: 'data', mountPath: '/data' }, ...mounts],
  };
  const spec = {
    nodeSelector: { 'kubernetes.io/hostname': node },
    securityContext: { runAsUser: 65534 },
    containers: [container],
    volumes: [{ name: 'data', ...data }, ...paths.map((path, i) => ({ name: `v${i}`, hostPath: { path } }))],
  };
  const labels = { app: name };
  const template = { metadata: { labels }, spec };
  return { apiVersion: 'apps/v1', kind, metadata: { name }, spec: { selector: { matchLabels: labels }, template } };
}

/** A volume as Rancher's provisioner makes it. */
const claim = (name: string, node: string): string => `apiVersion: v1
kind: PersistentVolume
metadata: {name: pvc-${name}, annotations: {pv.kubernetes.io/provisioned-by: rancher.io/local-path}}
spec:
  accessModes: [ReadWriteOnce]
  capacity: {storage: 1Gi}
  storageClassName: local-path
  persistentVolumeReclaimPolicy: Delete
  hostPath: {path: ${storageOf(name)}, type: DirectoryOrCreate}
  nodeAffinity: {required: {nodeSelectorTerms: [matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [${node}]}]]}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: ${name}}
spec: {accessModes: [ReadWriteOnce], volumeName: pvc-${name}, storageClassName: local-path, resources: {requests: {storage: 1Gi}}}`;

const definition = (group: string, kind: string): string => `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: ${kind.toLowerCase()}s.${group}}
spec:
  group: ${group}
  scope: Namespaced
  names: {kind: ${kind}, plural: ${kind.toLowerCase()}s}
  versions:
    - {name: v1, served: true, storage: true, subresources: {status: {}}, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}`;

/** The add-ons of k3s exist only as objects. */
const addOn = (name: string): string => `apiVersion: apps/v1
kind: Deployment
metadata: {name: ${name}, namespace: kube-system}
spec: {replicas: 0, selector: {matchLabels: {a: ${name}}}, template: {metadata: {labels: {a: ${name}}}, spec: {containers: [{name: a, image: example.test/base:1}]}}}`;

const others = `apiVersion: v1
kind: List
items:
  - {apiVersion: v1, kind: Node, metadata: {name: m1, labels: {node-role.kubernetes.io/control-plane: 'true'}, finalizers: [wrangler.cattle.io/node]}, spec: {podCIDR: 10.42.1.0/24}}
  - {apiVersion: v1, kind: Node, metadata: {name: m2, finalizers: [wrangler.cattle.io/node]}, spec: {podCIDR: 10.42.2.0/24}}
  - apiVersion: storage.k8s.io/v1
    kind: StorageClass
    metadata: {name: local-path, annotations: {storageclass.kubernetes.io/is-default-class: 'true'}}
    provisioner: rancher.io/local-path
    volumeBindingMode: WaitForFirstConsumer
  - {apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: {name: traefik}, spec: {controller: traefik.io/ingress-controller}}
  - {apiVersion: helm.cattle.io/v1, kind: HelmChart, metadata: {name: traefik, namespace: kube-system}}
  - {apiVersion: traefik.io/v1, kind: IngressRoute, metadata: {name: wiki}}
  - {apiVersion: example.test/v1, kind: Widget, metadata: {name: w}, spec: {size: 1}}
  - {apiVersion: v1, kind: Service, metadata: {name: kube-dns, namespace: kube-system}, spec: {clusterIP: 10.43.0.10, ports: [port: 53]}}
  - {apiVersion: v1, kind: Service, metadata: {name: db}, spec: {clusterIP: 10.43.0.50, selector: {app: db}, ports: [port: 5432]}}`;

/** PostgreSQL on m2 with its writer on m1, an operator, and a Helm release with an Ingress. All machines see `shared`. */
export async function installWorkloads(m1: Machine, m2: Machine, shared: string): Promise<void> {
  await m1.type(`mkdir -p -m 777 ${storageOf('writer')}`);
  await m2.type(`mkdir -p -m 777 ${storageOf('db')}`);
  const workloads = [
    workload('StatefulSet', 'db', 'm2', shared),
    workload('Deployment', 'writer', 'm1', shared),
    workload('Deployment', 'operator', 'm2', shared),
  ];
  const documents = [
    ...[
      definition('example.test', 'Widget'),
      definition('helm.cattle.io', 'HelmChart'),
      definition('traefik.io', 'IngressRoute'),
    ],
    ...[
      others,
      claim('db', 'm2'),
      claim('writer', 'm1'),
      ...['coredns', 'traefik', 'local-path-provisioner'].map(addOn),
    ],
    ...workloads.map((each) => JSON.stringify(each)),
  ];
  writeFileSync(m1.path('/run/all.yaml'), documents.join('\n---\n'));
  const kubectl = (words: string) => eventually(words, () => m1.type(`kubectl ${oldKubeconfig} ${words}`));
  const pair = '/var/lib/rancher/k3s/server/tls/serving-kube-apiserver';
  await kubectl('get node m1 m2');
  await kubectl('apply --validate=false -f /run/all.yaml');
  await kubectl(`create secret tls shop --cert ${pair}.crt --key ${pair}.key`);
  await kubectl('create rolebinding operator --clusterrole cluster-admin --serviceaccount default:default');
  await m1.type(`helm ${oldKubeconfig} install shop ${import.meta.dirname}/chart --set text=first`);
  await kubectl(`wait --for condition=Available deployment --all ${waitLimit}`);
}
