import type { Container, Pod, Volume } from '@trireme/schema/types/core/v1';

const items = [{ key: 'key', path: 'item' }];
const downward = [{ path: 'name', fieldRef: { apiVersion: 'v1', fieldPath: 'metadata.name' } }];
const httpGet = { host: 'web.test', port: 'http', path: '/ok', httpHeaders: [{ name: 'X-A', value: 'b' }] };

const volumes: readonly Volume[] = [
  { name: 'empty', emptyDir: { medium: 'Memory' } },
  { name: 'config', configMap: { name: 'config', items } },
  { name: 'secret', secret: { secretName: 'secret', items } },
  { name: 'downward', downwardAPI: { items: downward } },
  { name: 'host', hostPath: { path: '/srv/host', type: 'DirectoryOrCreate' } },
  { name: 'image', image: { reference: 'example/data:1' } },
  { name: 'nfs', nfs: { server: 'nfs.test', path: '/export' } },
  {
    name: 'iscsi',
    iscsi: {
      targetPortal: 'iscsi.test',
      iqn: 'iqn.2026-01.test.a:b',
      iscsiInterface: 'default',
      fsType: 'ext4',
      lun: 0,
    },
  },
  {
    name: 'projected',
    projected: {
      sources: [
        { configMap: { name: 'config' } },
        { secret: { name: 'secret', items } },
        { serviceAccountToken: { audience: 'api', path: 'token' } },
        { clusterTrustBundle: { name: 'bundle', path: 'named.crt', optional: true } },
        { clusterTrustBundle: { signerName: 'a.test/b', path: 'all.crt', optional: true } },
        { podCertificate: { signerName: 'a.test/b', keyType: 'ED25519', credentialBundlePath: 'both' } },
        { podCertificate: { signerName: 'a.test/b', keyType: 'ED25519', keyPath: 'k', certificateChainPath: 'c' } },
      ],
    },
  },
];

const container: Container = {
  name: 'app',
  image: 'example/app:1',
  command: ['run'],
  args: ['$(UP)'],
  workingDir: '/work',
  terminationMessagePath: '/dev/last',
  ports: [{ name: 'http', containerPort: 80, hostPort: 80, hostIP: '192.0.2.10' }],
  envFrom: [{ prefix: 'C_', configMapRef: { name: 'config' } }, { secretRef: { name: 'secret' } }],
  env: [
    { name: 'TENANT', value: 'mine' },
    { name: 'EMPTY', valueFrom: { fieldRef: { apiVersion: 'v1', fieldPath: "metadata.labels['absent']" } } },
    { name: 'UP', valueFrom: { configMapKeyRef: { name: 'config', key: 'key' } } },
    { name: 'BYTES', valueFrom: { secretKeyRef: { name: 'secret', key: 'key' } } },
    { name: 'CPU', valueFrom: { resourceFieldRef: { containerName: 'app', resource: 'limits.cpu' } } },
    { name: 'FILE', valueFrom: { fileKeyRef: { volumeName: 'empty', path: 'env', key: 'KEY', optional: true } } },
  ],
  volumeMounts: [
    { name: 'empty', mountPath: '/tenant', subPathExpr: '$(TENANT)' },
    { name: 'image', mountPath: '/image', subPathExpr: '$(TENANT)' },
    { name: 'config', mountPath: '/config', subPath: 'item', readOnly: false },
    { name: 'host', mountPath: '/host', subPath: 'part' },
    { name: 'projected', mountPath: '/projected', readOnly: true, recursiveReadOnly: 'IfPossible' },
  ],
  livenessProbe: { httpGet },
  readinessProbe: { tcpSocket: { host: 'web.test', port: 'http' } },
  startupProbe: { grpc: { port: 80, service: 'health' } },
  lifecycle: { postStart: { httpGet: { port: 80, path: '/start' } }, preStop: { exec: { command: ['stop'] } } },
  securityContext: {
    capabilities: { add: ['NET_RAW'], drop: ['CHOWN'] },
    seccompProfile: { type: 'Localhost', localhostProfile: 'app.json' },
    appArmorProfile: { type: 'Localhost', localhostProfile: 'app' },
    seLinuxOptions: { user: 'u', role: 'r', type: 't', level: 's0' },
  },
};

/** A valid pod with each string that the kubelet turns into a path, an address, a header, a line of a file or an argument. */
export const fullPod: Pod = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'web', namespace: 'default' },
  spec: {
    containers: [container],
    volumes,
    hostname: 'host',
    hostnameOverride: 'other',
    subdomain: 'sub',
    serviceAccountName: 'default',
    hostAliases: [{ ip: '192.0.2.2', hostnames: ['alias'] }],
    dnsConfig: { nameservers: ['192.0.2.3'], searches: ['a.test'], options: [{ name: 'ndots', value: '2' }] },
    securityContext: { fsGroup: 2000, sysctls: [{ name: 'net.ipv4.tcp_syncookies', value: '1' }] },
  },
};
