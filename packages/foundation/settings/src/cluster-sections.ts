import { hourMs, mebibyte, minuteMs, onOrOff, row, type Section } from './row.ts';

const many = { repeatable: true, preset: [] } as const;

export const up = {
  title: 'A cluster on this machine',
  takers: ['up'],
  scope: 'fixed',
  backup: 'never',
  rows: {
    'members <n>': row({ from: 1, to: 7 }, 'control-plane members', { default: 3 }),
    'nodes <n>': row({ from: 0, to: 50 }, 'nodes', { default: 2 }),
    'runtime <kind>': row(['containerd', 'simulated'], 'the container runtime', {
      otherwise: 'containerd if it can run',
    }),
    'driver <kind>': row(['direct', 'docker', 'podman'], 'where the nodes run', {
      otherwise: 'the first that works',
      variable: 'TRIREME_DRIVER',
    }),
    'mount <directory>': row('mounts', 'a directory that nodes see under the same path, or none', {
      repeatable: true,
      scope: 'machine',
    }),
    'registry [boolean]': row('boolean', 'run a registry for images on localhost', { scope: 'machine' }),
    'registry-port <port>': row({ from: 1024, to: 65_535 }, 'the port of that registry', {
      otherwise: '5001, or the next free one',
      scope: 'machine',
    }),
    'port <port>': row({ from: 1024, to: 65_000 }, 'the port of the API', {
      otherwise: '6443, or the next free block',
    }),
    'pod-cidr <cidr>': row('podRange', 'the range of all pods, or one of each IP family', { otherwise: 'a free one' }),
    'service-cidr <cidr>': row('serviceRange', 'the range of Services, likewise', { otherwise: 'a free one' }),
  },
} as const satisfies Section;

export const start = {
  title: 'Joining and logging',
  takers: ['server', 'agent'],
  scope: 'machine',
  backup: 'never',
  rows: {
    'join <address>': row('members', 'a member of the cluster to join', many),
    'token-file <path>': row('input', 'a file with a token from ./trireme token, or - for standard input'),
    'token <token>': row('secret', 'the token itself, which other users of this machine can then see', {
      variable: 'TRIREME_TOKEN',
    }),
    'join-timeout <duration>': row('timeout', 'how long to wait for the cluster to answer', {
      preset: 2 * minuteMs,
      backup: 'file',
    }),
    'log-level <level>': row(['debug', 'info', 'warn', 'error'], 'the least severe level to log', {
      preset: 'info',
      backup: 'file',
    }),
  },
} as const satisfies Section;

export const server = {
  title: 'Server',
  takers: ['server'],
  scope: 'machine',
  backup: 'never',
  rows: {
    'data-dir <path>': row('directory', 'the directory for all data', { preset: '/var/lib/trireme/server' }),
    'name <name>': row('text', 'the name of this member', { otherwise: 'the host name' }),
    'listen <host:port>': row('listenAddresses', 'an address to serve the API at', {
      ...many,
      otherwise: '0.0.0.0:6443',
    }),
    'shared-listen <host:port>': row('listenAddresses', 'such an address that members on one machine share', many),
    'peer-listen <host:port>': row('listenAddress', 'the address for other members', { preset: '0.0.0.0:6380' }),
    'etcd-listen <host:port>': row('listenAddress', "an address to serve etcd's v3 API at, for administrators"),
    'advertise-address <host>': row('host', 'the address at which other machines reach this member', {
      otherwise: 'that of --listen, or the one that reaches the cluster',
    }),
    'tls-san <host>': row('hosts', "another name or address for this member's certificate", {
      ...many,
      backup: 'always',
    }),
    'manifests-dir <path>': row('directory', 'a directory whose manifests are applied at the start and on change', {
      default: '/etc/trireme/manifests',
      otherwise: '/etc/trireme/manifests; none with --no-config',
      backup: 'always',
    }),
    'change-setting <flags>': row(
      'sharedFlags',
      "flags that all servers must share, like ingress,runtime-config, or all: the cluster takes this server's values",
    ),
  },
} as const satisfies Section;

export const cluster = {
  title: 'Cluster',
  takers: ['server'],
  scope: 'fixed',
  backup: 'file',
  rows: {
    'cluster-name <name>': row('clusterName', 'the name of a new cluster', { preset: 'trireme' }),
    'pod-cidr <cidr>': row('podRange', 'the range of all pods of a new cluster, or one of each IP family', {
      preset: '10.244.0.0/16',
      backup: 'never',
    }),
    'service-cidr <cidr>': row('serviceRange', 'the range of its Services, likewise', { preset: '10.96.0.0/16' }),
    'cluster-domain <domain>': row('domain', 'the DNS domain of a new cluster', { preset: 'cluster.local' }),
    'virtual-address <address|off>': row(
      'virtualAddress',
      'an unused address in the network of the servers, for all of them: a healthy one has it',
      { otherwise: 'as in the cluster', scope: 'recorded', backup: 'never' },
    ),
    'egress <on|off>': row(onOrOff, 'whether pods, DNS and image pulls may reach beyond the cluster', {
      otherwise: 'as in the cluster, and on for a new one',
      variable: 'TRIREME_EGRESS',
      takers: ['server', 'agent', 'up', 'proxy'],
      scope: 'recorded',
    }),
  },
} as const satisfies Section;

export const controlLoops = {
  title: 'Scheduler and controllers',
  takers: ['server', 'up', 'controllers'],
  scope: 'shared',
  backup: 'always',
  rows: {
    'disable-scheduler': row('switch', 'do not run the scheduler, because another one binds the pods'),
    'disable-controller-manager': row('switch', 'do not run the controllers, because a kube-controller-manager does'),
    'scheduler-config <file>': row('file', 'a KubeSchedulerConfiguration: profiles, plugins and extenders'),
    'load-balancer <nodes|off|ranges>': row(
      'loadBalancer',
      'the addresses for Services of type LoadBalancer: those of the nodes, none, or like 10.0.0.100-10.0.0.120,10.0.1.0/28',
      { default: 'nodes' },
    ),
    'ingress <on|off>': row(onOrOff, 'whether the nodes serve Ingresses', { default: 'on' }),
    'gateway-api <on|off>': row(onOrOff, 'whether the cluster has and serves the Gateway API', { default: 'on' }),
    'cloud-provider <external|file>': row(
      'cloudModule',
      "a JavaScript module with the hooks of a cloud, or external for the cloud's own controller manager",
      { takers: ['server', 'controllers'] },
    ),
    'helm-charts <on|off>': row(onOrOff, 'whether servers that have helm install HelmCharts', {
      otherwise: 'once a manifest has one',
    }),
    'service-node-port-range <from-to>': row('portRange', 'the ports for Services of type NodePort', {
      default: '30000-32767',
      takers: ['server', 'up'],
    }),
    'extra-pod-cidr <cidrs>': row('podRanges', 'further ranges of pods, with commas, for when --pod-cidr is full', {
      takers: ['server'],
      backup: 'file',
    }),
  },
} as const satisfies Section;

export const acme = {
  title: 'HTTPS certificates',
  takers: ['server', 'up', 'controllers'],
  scope: 'shared',
  backup: 'always',
  rows: {
    'acme-email <address>': row(
      'email',
      "get certificates for Ingresses and Gateways, and accept the CA's terms of service",
    ),
    'acme-directory <url>': row('httpsUrl', 'the ACME directory of the CA', {
      default: 'https://acme-v02.api.letsencrypt.org/directory',
      otherwise: "that of Let's Encrypt",
    }),
    'acme-ca-file <file>': row('file', "the CA of that URL's own certificate", { otherwise: 'those of this machine' }),
    'acme-dns-provider <name>': row('text', 'prove names by DNS-01, with this provider of: lego dnshelp', {
      otherwise: 'by HTTP-01',
    }),
    'acme-credentials-file <file>': row('file', 'a file with lines like DESEC_TOKEN=... for the provider'),
    'acme-dns-resolvers <hosts>': row('names', 'DNS servers that see the public records, with commas', {
      otherwise: 'those of this machine',
    }),
  },
} as const satisfies Section;

export const backup = {
  title: 'Backups',
  takers: ['server', 'up'],
  scope: 'machine',
  backup: 'always',
  rows: {
    'backup-interval <duration|off>': row('interval', 'how often each server saves a backup', { default: 6 * hourMs }),
    'backup-keep <n>': row({ from: 1, to: 10_000 }, 'how many backups each server keeps', { default: 12 }),
    'backup-dir <path>': row('directory', 'the directory for backups', {
      otherwise: "backups/ in the server's data directory",
      backup: 'file',
    }),
    'backup-passphrase-file <file>': row('file', 'a file with their passphrase', {
      otherwise: 'as in the cluster, and a generated one for a new one',
      scope: 'recorded',
    }),
    'backup-repository <url>': row(
      'repository',
      'a restic repository for copies of backups and claims, like s3:https://HOST/BUCKET or sftp:USER@HOST:/PATH',
      { otherwise: 'as in the cluster', scope: 'recorded' },
    ),
    'backup-credentials-file <file>': row('file', 'a file with lines like AWS_ACCESS_KEY_ID=... for the repository', {
      scope: 'recorded',
    }),
    'point-in-time-retention <duration>': row(
      'duration',
      'how far back a snapshot of the store can go past the last compaction, like 24h',
      { default: 0, formerly: 'history-retention' },
    ),
  },
} as const satisfies Section;

export const history = {
  title: 'History of objects',
  takers: ['server', 'up'],
  scope: 'machine',
  backup: 'always',
  rows: {
    'history-max-age <duration>': row('age', 'how long a member keeps the changes of objects', {
      default: 7 * 24 * hourMs,
      otherwise: '7d',
    }),
    'history-max-size <size>': row('size', 'the disk space of a member for them; 0: remove them and record none', {
      default: 512 * mebibyte,
    }),
  },
} as const satisfies Section;

export const etcd = {
  title: 'An existing etcd',
  takers: ['server'],
  scope: 'machine',
  backup: 'always',
  rows: {
    'etcd-servers <urls>': row('etcdUrls', 'keep the data in this etcd, and run no store; with commas, or repeated'),
    'etcd-cafile <file>': row('file', "the CA of etcd's certificates", { otherwise: 'those of this machine' }),
    'etcd-certfile <file>': row('file', 'a client certificate for etcd'),
    'etcd-keyfile <file>': row('file', 'the key of that certificate'),
    'etcd-prefix <path>': row('etcdPrefix', 'the beginning of all keys in etcd', { default: '/registry' }),
  },
} as const satisfies Section;
