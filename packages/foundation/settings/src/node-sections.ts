import { hourMs, mebibyte, minuteMs, onOrOff, row, type Section } from './row.ts';

const ofNode = { takers: ['agent'], scope: 'machine', backup: 'file' } as const;
const percent = { from: 0, to: 100 };

export const node = {
  title: 'Node',
  ...ofNode,
  rows: {
    'data-dir <path>': row('directory', 'the directory for all data', {
      preset: '/var/lib/trireme/agent',
      backup: 'never',
    }),
    'log-dir <path>': row('directory', 'the directory for the logs of pods and containers', { preset: '/var/log' }),
    'node-name <name>': row('machineName', 'the name of the node', { otherwise: 'the host name', backup: 'never' }),
    'node-labels <pairs>': row('labels', 'labels of the node, set at each start: disk=ssd,gpu=true'),
    'node-label <pair>': row('labels', 'as --node-labels', { repeatable: true }),
    'register-with-taints <taints>': row('taints', 'taints of a node that joins: gpu=true:NoSchedule,edge:NoExecute'),
    'node-taint <taint>': row('taints', 'as --register-with-taints', { repeatable: true }),
    'max-pods <number>': row({ from: 1, to: 65_535 }, "the most pods; the node's range must have as many addresses", {
      default: 110,
    }),
    'system-reserved <amounts>': row('reserved', 'resources that pods cannot use: cpu=200m,memory=500Mi,pid=1000'),
    'volume-group <name>': row('text', 'the LVM volume group for copies of replicated volumes', {
      otherwise: 'sparse files in --data-dir',
    }),
    'pod-manifest-path <path>': row('directory', 'a directory with static pods as YAML or JSON files'),
    'shutdown-grace-period <duration>': row(
      'duration',
      'end all pods for good within this time when the machine shuts down; without systemd, when the agent ends. 0: stop no pod',
      { otherwise: 'under systemd, pods stop in order and run again after the boot' },
    ),
    'shutdown-grace-period-critical-pods <duration>': row('duration', 'the last part of that time, for critical pods', {
      default: 0,
    }),
    'protect-kernel-defaults': row('switch', "refuse to start if the kernel's parameters are not a kubelet's"),
    'kubelet-port <port>': row({ from: 0, to: 65_535 }, "the port of the kubelet's API", { preset: 10_250 }),
    'streaming-connection-idle-timeout <duration>': row(
      'duration',
      'close exec, attach and port-forward connections without traffic; 0: never',
      { preset: 4 * hourMs },
    ),
    'cloud-provider <kind>': row(['external'], 'take pods only after a cloud has described this machine'),
    'provider-id <id>': row('text', "the cloud's name for this machine; implies --cloud-provider external", {
      otherwise: 'found by the cloud',
      implies: { cloudProvider: 'external' },
    }),
  },
} as const satisfies Section;

export const containers = {
  title: 'Containers',
  ...ofNode,
  takers: ['agent', 'up'],
  rows: {
    'runtime <kind>': row(['containerd', 'simulated'], 'the container runtime', {
      preset: 'containerd',
      takers: ['agent'],
    }),
    'container-runtime-endpoint <socket>': row(
      'socket',
      'use an existing containerd, CRI-O or cri-dockerd, like unix:///run/crio/crio.sock',
      { otherwise: 'run a containerd', conflicts: ['containerdConfigDir', 'pullProxy'], takers: ['agent'] },
    ),
    'pull-proxy <url>': row('proxyUrl', 'an HTTP proxy for image pulls', {
      otherwise: 'the proxy variables of the environment',
      variable: 'TRIREME_PULL_PROXY',
      takers: ['agent'],
    }),
    'containerd-config-dir <path>': row('directory', "a directory with *.toml files for containerd's configuration", {
      otherwise: 'for agent /etc/trireme/containerd.d, if it exists',
    }),
    'seccomp-default [boolean]': row('boolean', "use the runtime's seccomp profile by default", { default: true }),
    'pod-max-pids <number>': row('pids', 'the most processes and threads of a pod; -1: no limit', { default: 4096 }),
    'usage-max-size <size>': row('size', "a node's disk space for past usage; 0: none", { default: 64 * mebibyte }),
    'logs-max-size <size>': row('size', "a node's disk space for logs of deleted pods and earlier restarts; 0: none", {
      default: 256 * mebibyte,
    }),
    'container-log-max-size <size>': row('size', "the size at which a container's log is rotated; 0: never", {
      default: 10 * mebibyte,
    }),
    'container-log-max-files <n>': row({ from: 2, to: 1000 }, 'the files of that log, with the current one', {
      default: 5,
    }),
    'node-paths <which>': row(
      ['standard', 'own'],
      "where pods find the node's files: /var/lib/kubelet and so on, or in its own directory",
      { otherwise: 'as before; for a new node, standard if free' },
    ),
  },
} as const satisfies Section;

const replaceable = (help: string) => row(onOrOff, help, { default: 'on', takers: ['agent', 'up', 'proxy'] });

export const network = {
  title: 'Network of a node',
  ...ofNode,
  rows: {
    'node-ip <address>': row('ipAddresses', 'the address of the node, or one of each IP family with a comma', {
      otherwise: 'the one that reaches the cluster',
      backup: 'never',
    }),
    'node-external-ip <address>': row('ipAddresses', 'the address for clients outside, likewise; Services get it', {
      conflicts: ['cloudProvider', 'providerId'],
      backup: 'never',
    }),
    'pod-cidr <cidr>': row('nodePodRange', "the range of this node's pods, or one of each IP family", {
      otherwise: 'assigned by the cluster',
      backup: 'never',
    }),
    'node-routes <mode>': row(
      ['auto', 'direct', 'vxlan', 'wireguard', 'off'],
      'how to reach the pods of other nodes; auto: directly within a network, else by VXLAN; wireguard encrypts',
      { default: 'auto' },
    ),
    'network-mtu <bytes>': row({ from: 1280, to: 65_535 }, 'the largest packet that reaches all other nodes', {
      otherwise: "the MTU of the node's link",
    }),
    'pod-network <state>': replaceable('the built-in network of pods; off: you install a plugin such as Cilium'),
    'service-proxy <state>': replaceable('the built-in rules for Services; off: kube-proxy or your plugin makes them'),
    'network-policies <state>': replaceable('enforce NetworkPolicies; off: only your plugin does, if it can'),
    'http-access-log <on|off>': row(onOrOff, 'whether http-proxy logs each request to an Ingress or a Gateway', {
      default: 'off',
      variable: 'TRIREME_HTTP_ACCESS_LOG',
      takers: ['agent', 'proxy'],
    }),
    'trusted-proxies <cidrs>': row(
      'ranges',
      'proxies in front of Ingresses and Gateways, whose X-Forwarded-For and -Proto count',
      {
        variable: 'TRIREME_TRUSTED_PROXIES',
        takers: ['agent', 'proxy'],
      },
    ),
    'http-threads <count>': row({ from: 1, to: 64 }, 'how many threads serve Ingresses and Gateways', {
      default: 1,
      variable: 'TRIREME_HTTP_THREADS',
      takers: ['agent', 'proxy', 'http-proxy'],
    }),
  },
} as const satisfies Section;

export const eviction = {
  title: 'Eviction',
  ...ofNode,
  rows: {
    'eviction-hard <thresholds>': row('thresholds', 'evict pods at once below these free amounts; 0% disables one', {
      otherwise:
        'memory.available<100Mi,nodefs.available<10%,nodefs.inodesFree<5%,imagefs.available<15%,imagefs.inodesFree<5%',
    }),
    'eviction-soft <thresholds>': row('thresholds', 'evict pods if a free amount stays lower for a grace period'),
    'eviction-soft-grace-period <durations>': row('gracePeriods', 'these grace periods: memory.available=90s'),
    'eviction-minimum-reclaim <amounts>': row(
      'amounts',
      'how much more than its threshold must be free to end a shortage: nodefs.available=500Mi',
    ),
    'eviction-pressure-transition-period <duration>': row('duration', 'how long the node then reports pressure', {
      default: 5 * minuteMs,
    }),
    'eviction-max-pod-grace-period <seconds>': row(
      { from: 0, to: 2 ** 31 - 1 },
      'the longest grace period of pods that are evicted for a soft threshold',
      { default: 0 },
    ),
    'image-gc-high-threshold <percent>': row(percent, 'remove unused images at this disk usage; 100: never', {
      default: 85,
    }),
    'image-gc-low-threshold <percent>': row(percent, 'the disk usage to reach then', { default: 80 }),
  },
} as const satisfies Section;
