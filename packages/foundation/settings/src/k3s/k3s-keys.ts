import { type SectionName, settings } from '../table.ts';

/**
 * - `translated`: other settings have the same effect.
 * - `needless`: nothing is lost without the key.
 * - `ignored`: the cluster behaves differently, and the text says how.
 * - `refused`: the key asks for a protection that the cluster would lack.
 * - `unknown`: neither k3s nor Trireme has the key.
 */
export type K3sVerdict = 'translated' | 'needless' | 'ignored' | 'refused' | 'unknown';

export type Outcome =
  | { readonly verdict: 'translated'; readonly key: string; readonly value: string; readonly hint: string }
  | { readonly verdict: Exclude<K3sVerdict, 'translated'>; readonly text: string };

/** `other` gives the value of another key of the file. */
type Rule = Outcome | ((value: string, other: (key: string) => string | undefined) => Outcome);

const becomes = (key: string, value: string, hint = ''): Outcome => ({ verdict: 'translated', key, value, hint });
const renamed = (key: string) => (value: string) => becomes(key, value);
const needless = (text: string): Outcome => ({ verdict: 'needless', text });
const ignored = (text: string): Outcome => ({ verdict: 'ignored', text });
const refused = (text: string): Outcome => ({ verdict: 'refused', text });
const lacking = ignored('Trireme has no such setting');
const already = needless('Trireme does that by default');

/** A key of `rules` lists names with spaces between them. */
function tableOf<T>(rules: Readonly<Record<string, T>>): ReadonlyMap<string, T> {
  return new Map(
    Object.entries(rules).flatMap(([names, rule]) => names.split(' ').map((name) => [name, rule] as const)),
  );
}

const listen: Rule = (_, other) => {
  const host = other('bind-address') ?? '0.0.0.0';
  return becomes('listen', `${host.includes(':') ? `[${host}]` : host}:${other('https-listen-port') ?? 6443}`);
};

const flannelBackends = tableOf({
  none: becomes('pod-network', 'off'),
  vxlan: becomes('node-routes', 'vxlan'),
  'host-gw': becomes('node-routes', 'direct'),
  'wireguard wireguard-native ipsec': becomes('node-routes', 'wireguard'),
});

function backupInterval(schedule: string): Outcome {
  const [, hours] = /^\d+ (\*|\d+|\*\/\d+) \* \* \*$/.exec(schedule) ?? [];
  if (hours === undefined) return ignored('backups follow an interval: set backup-interval');
  return becomes('backup-interval', `${hours === '*' ? 1 : hours.startsWith('*/') ? hours.slice(2) : 24}h`);
}

function joinAddress(url: string): Outcome {
  const address = url.replace(/^https:\/\//, '').replace(/\/$/, '');
  return becomes('join', /:\d+$/.test(address) ? address : `${address}:443`);
}

const newToken = ignored(
  "k3s's tokens are not valid here. To join, give --token-file with a token from: trireme token",
);

/** The keys that Trireme lacks, or understands differently. `etcd-s3` and `datastore` stand for all keys that start so. */
export const k3sKeys = tableOf<Rule>({
  server: joinAddress,
  token: (token) => (token.startsWith('trireme.') ? becomes('token', token) : newToken),
  'token-file agent-token agent-token-file cluster-secret': newToken,
  'data-dir': ignored("that directory stays k3s's. For another place than /var/lib/trireme, give --data-dir"),
  'cluster-cidr': renamed('pod-cidr'),
  'bind-address https-listen-port': listen,
  debug: becomes('log-level', 'debug'),
  'flannel-backend': (name) => flannelBackends.get(name) ?? refused('this backend is unknown. Set node-routes'),
  'no-flannel': becomes('pod-network', 'off'),
  'flannel-iface': (_, other) =>
    other('node-ip')
      ? needless('pods use the link of node-ip')
      : refused("pods could use another link. Add node-ip, with this link's address"),
  'disable-kube-proxy': becomes('service-proxy', 'off'),
  'disable-network-policy': becomes('network-policies', 'off'),
  'disable-helm-controller': becomes('helm-charts', 'off'),
  'etcd-disable-snapshots': becomes('backup-interval', 'off'),
  'etcd-snapshot-schedule-cron': (schedule, other) =>
    other('etcd-disable-snapshots') ? needless('backups are off') : backupInterval(schedule),
  'etcd-snapshot-retention': renamed('backup-keep'),
  'etcd-snapshot-dir': renamed('backup-dir'),
  'etcd-snapshot-name etcd-snapshot-compress etcd-snapshot-reconcile-interval': needless(
    'backups have their own format',
  ),
  'etcd-s3': ignored('backups stay on the servers until you set backup-repository and backup-credentials-file'),
  datastore: ignored('the servers keep the data in their own store. For an existing etcd, set etcd-servers'),
  'cluster-init': needless('other servers can join any cluster'),
  'secrets-encryption secrets-encryption-provider': needless('Secrets are always encrypted'),
  selinux: needless('containers get labels where SELinux is enforcing'),
  'tls-san-security flannel-ipv6-masq': already,
  'disable-cloud-controller': needless('no cloud controller runs without cloud-provider'),
  'etcd-expose-metrics supervisor-metrics': needless("the API's /metrics has these series"),
  'write-kubeconfig write-kubeconfig-mode write-kubeconfig-group': needless('get one with: trireme kubeconfig --print'),
  'v vmodule log alsologtostderr': needless('each part logs to its data directory, at log-level'),
  'servicelb-namespace helm-job-image pause-image system-default-registry airgap-extra-registry': needless(
    'the built-in parts run in no pods, and pull no images',
  ),
  'prefer-bundled-bin lb-server-port disable-apiserver-lb supervisor-port apiserver-port apiserver-bind-address enable-pprof etcd-arg':
    needless('it is for a part of k3s that Trireme does not need'),
  'cluster-dns': (addresses) =>
    addresses.split(',').every((address) => /(\.0\.10|::a)$/.test(address))
      ? already
      : ignored('DNS has the tenth address of service-cidr'),
  'egress-selector-mode': (mode) =>
    mode === 'disabled' ? already : ignored('there are no tunnels: servers must reach port 10250 of each node'),
  'private-registry': ignored('give that file once to: trireme registries set'),
  'embedded-registry': ignored('nodes do not share images, unless you install Spegel'),
  'default-local-storage-path': ignored("new volumes are in the agent's data directory"),
  'resolv-conf': ignored("DNS asks the machine's resolvers. Name others in the ConfigMap trireme-dns"),
  docker: ignored('containerd runs the pods. For Docker, run cri-dockerd and set container-runtime-endpoint'),
  'snapshotter nonroot-devices': ignored('put it into a file in /etc/trireme/containerd.d'),
  'with-node-id': ignored('the name gets no suffix. Set node-name'),
  'disable-apiserver disable-etcd disable-controller-manager': ignored('each server runs all parts'),
  'advertise-port flannel-conf flannel-cni-conf flannel-external-ip node-internal-dns node-external-dns image-service-endpoint image-credential-provider-bin-dir image-credential-provider-config':
    lacking,
  'default-runtime': refused('pods would run in runc. Set it in /etc/trireme/containerd.d, and remove the key'),
  'disable-default-registry-endpoint': refused(
    'give each mirror "fallback: false" in registries.yaml, and remove the key',
  ),
  'vpn-auth vpn-auth-file': refused(
    "start the VPN yourself, set node-ip to the machine's address in it, and remove the key",
  ),
  'disable-agent': refused('setup makes each server a node. Remove the key, and run: trireme service install server'),
  rootless: refused('nodes need root. Remove the key if you accept that'),
  'cluster-reset cluster-reset-restore-path': refused('remove the key, and see: trireme help emergency'),
});

const addOns = tableOf({
  traefik: becomes('ingress', 'off', 'your own controller serves Ingresses'),
  servicelb: becomes('load-balancer', 'off', 'set a range there to replace MetalLB or kube-vip'),
  'local-storage': ignored('the class standard stays, as the default until you mark another'),
  coredns: ignored('the built-in DNS stays'),
  'metrics-server': needless('the servers answer kubectl top themselves'),
  runtimes: needless('Trireme creates no RuntimeClass'),
});

/** The settings of these sections have upstream's names and meanings. */
function sameFlags(...sections: readonly SectionName[]): Readonly<Record<string, Rule>> {
  const keys = settings.filter(({ section }) => sections.includes(section)).map(({ key }) => key);
  return Object.fromEntries(keys.map((key) => [key, renamed(key)]));
}

const metricsPort = needless('the API and the kubelet serve these metrics');
const onlyAt = (safe: string) => (value: string) => (value === safe ? already : lacking);

/** Translates an item such as `--max-pods=200`. */
function flagsOf(rules: Readonly<Record<string, Rule>>): (name: string, value: string) => Outcome {
  const table = tableOf(rules);
  return (name, value) => {
    const rule = table.get(name) ?? lacking;
    return typeof rule === 'function' ? rule(value, () => undefined) : rule;
  };
}

/** The keys whose items are translated one by one. */
export const k3sLists = tableOf<(name: string, value: string) => Outcome>({
  'disable no-deploy': (name) => addOns.get(name) ?? ignored('keep that file out of the directory of manifests'),
  'kube-apiserver-arg': flagsOf({
    ...sameFlags('admission', 'api', 'flowControl', 'access', 'audit'),
    'service-node-port-range': renamed('service-node-port-range'),
  }),
  'kubelet-arg': flagsOf({
    ...sameFlags('node', 'containers', 'eviction'),
    'log-dir': lacking,
    port: renamed('kubelet-port'),
    'hostname-override': renamed('node-name'),
    // With an unspecified address, the flag only chooses the primary IP family.
    'node-ip': (address) => (/^(0\.0\.0\.0|::)$/.test(address) ? lacking : becomes('node-ip', address)),
    'anonymous-auth': onlyAt('false'),
    'read-only-port': onlyAt('0'),
    'kube-reserved': ignored('add the amounts to system-reserved'),
    'config config-dir': ignored('a KubeletConfiguration is not read. Give its values as settings, such as max-pods'),
  }),
  'kube-scheduler-arg': flagsOf({ 'bind-address address': metricsPort, config: renamed('scheduler-config') }),
  'kube-controller-manager-arg kube-controller-arg kube-cloud-controller-manager-arg kube-cloud-controller-arg':
    flagsOf({
      'bind-address address': metricsPort,
    }),
  'kube-proxy-arg': flagsOf({ 'metrics-bind-address': metricsPort }),
});
