import { exitAfter, type ImageBehaviour, logLines } from '@trireme/cluster/node';
import { deployment, needsPassword, object, pod, policy, renamed, running, service } from '../objects.ts';
import type { Case } from './case.ts';

const runc = 'failed to create containerd task: OCI runtime create failed: unable to start container process:';

/** The errors are those of containerd, runc and busybox. A container of `says` writes its variable LINE. */
export const programImages: Readonly<Record<string, ImageBehaviour>> = {
  says: {
    ignoreCommand: true,
    program: ({ env }) => [...logLines(...(env.get('LINE') ?? '').split('\n')), ...exitAfter(100, 1)],
  },
  complains: { program: ({ env }) => logLines(env.get('LINE') ?? '') },
  'no-x-bit': { startError: `${runc} exec: "/entry.sh": permission denied: unknown` },
  'no-shell': { startError: `${runc} exec: "sh": executable file not found in $PATH: unknown` },
  'one-string': { startError: `${runc} exec: "sleep 9": executable file not found in $PATH: unknown` },
  'file-mount': { startError: `${runc} error mounting "/pods/1/volume-subpaths/v/app/0" to rootfs: not a directory` },
  'bad-hook': { exec: async () => 1 },
  deaf: { serve: () => undefined },
};

const says = (line: string, container: object = {}, image = 'says') => ({
  image,
  env: [{ name: 'LINE', value: line }],
  ...container,
});
const mounted = (mountPath: string, more: object = {}) => ({ volumeMounts: [{ name: 'v', mountPath, ...more }] });
const settings = object('v1', 'ConfigMap', { data: { 'app.conf': '' } });
const fromSettings = { volumes: [{ name: 'v', configMap: { name: 'web' } }] };
const refusal = (namespace: string) =>
  `pods is forbidden: User "system:serviceaccount:${namespace}:default" cannot list resource "pods" in API group "" in the namespace "${namespace}"`;
const rbac = 'rbac.authorization.k8s.io';
const reader = (namespace: string) => [
  object(`${rbac}/v1`, 'Role', { rules: [{ apiGroups: [''], resources: ['pods'], verbs: ['list'] }] }),
  object(`${rbac}/v1`, 'RoleBinding', {
    roleRef: { apiGroup: rbac, kind: 'Role', name: 'web' },
    subjects: [{ kind: 'ServiceAccount', name: 'default', namespace }],
  }),
];

export const programCases: Readonly<Record<string, Case>> = {
  'other cpu': {
    objects: [pod(says('exec /app: exec format error'))],
    chain: 'Crashed > WrongPlatform',
    says: 'another CPU',
  },
  'windows line ends': {
    objects: [pod(says('exec /entry.sh: no such file or directory'))],
    chain: 'Crashed > InterpreterNotFound',
    says: 'CR LF',
  },
  'no execute bit': { objects: [pod({ image: 'no-x-bit' })], chain: 'StartFailed > NotExecutable', says: 'chmod +x' },
  'command in one string': {
    objects: [pod({ image: 'one-string' })],
    chain: 'CommandNotFound',
    says: 'separate items',
  },
  'read only root': {
    objects: [
      pod(says('touch: /tmp/pid: Read-only file system', { securityContext: { readOnlyRootFilesystem: true } })),
    ],
    chain: 'Crashed > ReadOnlyRoot',
    says: 'which writes to /tmp/pid',
  },
  'write to a config map': {
    objects: [
      settings,
      pod(says("sed: can't create '/etc/app/a': Read-only file system", mounted('/etc/app')), fromSettings),
    ],
    chain: 'Crashed > ReadOnlyVolume',
    says: 'always read-only',
  },
  'volume of root': {
    objects: [
      pod(says('mkdir: /data/db: Permission denied', mounted('/data')), { volumes: [{ name: 'v', emptyDir: {} }] }),
    ],
    chain: 'Crashed > VolumeNotPermitted',
    says: 'fsGroup',
  },
  'mount over the program': {
    objects: [settings, pod({ image: 'no-shell', ...mounted('/bin') }, fromSettings)],
    chain: 'StartFailed > HiddenByMount',
    says: 'mounts the volume "v" over /bin',
  },
  'file at another path': {
    objects: [
      settings,
      pod(says("cat: can't open '/etc/app.conf': No such file or directory", mounted('/config')), fromSettings),
    ],
    chain: 'Crashed > MountedElsewhere',
    says: 'has that file in /config',
  },
  'variable of a service': {
    objects: [pod(says('invalid port "tcp://10.96.0.9:6379"'))],
    chain: 'Crashed > ServiceLinkCollision',
    says: 'enableServiceLinks',
  },
  'names of the search path': {
    objects: [
      pod(
        says(
          ['names-of-the-search-path.svc.', 'svc.', '']
            .map((part) => `** server can't find db.${part}cluster.local: NXDOMAIN`)
            .join('\n'),
        ),
      ),
    ],
    chain: 'Crashed > NotFound',
    says: 'service/db does not exist',
  },
  'outdated variables': {
    objects: [settings, pod({ envFrom: [{ configMapRef: { name: 'web' } }] })],
    later: [{ ...settings, data: { more: '' } }],
    ask: 'pod/web',
    chain: 'Ready > SettingsNotApplied',
    says: 'configmap/web has changed since "app" started',
    state: 'ok',
  },
  'crash after a rollout': {
    objects: [deployment()],
    later: [deployment(running({ image: 'crashes' }), { minReadySeconds: 5 })],
    chain: 'RollingOut > PodsUnavailable > Crashed',
    says: 'changes containers[app].image from web to crashes',
  },
  'crash after a new setting': {
    objects: [settings, pod(says('bye', mounted('/etc/app')), fromSettings)],
    later: [{ ...settings, data: { more: '' } }],
    ask: 'pod/web',
    chain: 'Crashed',
    says: 'configmap/web was written',
  },
  'wrong sub path': {
    objects: [
      settings,
      pod({ image: 'file-mount', ...mounted('/etc/app.conf', { subPath: 'app.cfg' }) }, fromSettings),
    ],
    chain: 'StartFailed > KeyNotFound',
    says: 'Correct the subPath "app.cfg"',
  },
  'memory in millibytes': {
    objects: [pod({ image: 'no-shell', resources: { limits: { memory: '128m' } } })],
    chain: 'MemoryLimitTooLow',
    says: 'limit of 128m',
  },
  'never pulled': {
    objects: [pod({ image: 'shop:1', imagePullPolicy: 'Never' })],
    chain: 'ImageNotOnNode',
    says: 'Load the image',
  },
  'failing hook': {
    objects: [pod({ image: 'bad-hook', lifecycle: { postStart: { exec: { command: ['migrate'] } } } })],
    chain: 'StartFailed',
    says: 'Correct the postStart hook',
  },
  'slow start': {
    objects: [pod({ image: 'deaf', livenessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 3 } })],
    chain: 'LivenessProbeFailed > NotListeningInTime',
    says: 'within the 9 s',
  },
  'probe of another port': {
    objects: [pod({ image: 'deaf', ports: [{ containerPort: 8080 }], readinessProbe: { httpGet: { port: 80 } } })],
    chain: 'ReadinessProbeFailed > ProbePortUndeclared',
    says: 'its ports: 8080',
  },
  'one port twice': {
    objects: [
      pod(
        {},
        {
          containers: [
            { name: 'app', image: 'web' },
            { name: 'side', ...says('httpd: bind: Address already in use') },
          ],
        },
      ),
    ],
    chain: 'Crashed > PortInUse',
    says: 'container "side" and "app"',
  },
  'missing permission': {
    objects: [...reader('default'), pod(says(refusal('missing-permission')))],
    chain: 'Crashed > PermissionMissing',
    says: 'only to ServiceAccount default/default\n\nNext: rolebinding/web names the account default in another namespace',
  },
  'granted permission': {
    objects: [...reader('granted-permission'), pod(says(refusal('granted-permission')))],
    chain: 'Crashed',
    says: 'cannot list resource',
  },
  'closed egress': {
    objects: [
      policy({ policyTypes: ['Egress'] }),
      pod(says('nc: timed out', { args: ['nc -w 3 $KUBERNETES_SERVICE_HOST 443'] })),
    ],
    chain: 'Crashed > DeniedByPolicy',
    says: 'networkpolicy/web allows no egress',
  },
  'dns of the node': {
    objects: [renamed('db', service()), pod(says("wget: bad address 'db.dns-of-the-node'"), { hostNetwork: true })],
    chain: 'Crashed > NoClusterDns',
    says: 'ClusterFirstWithHostNet',
  },
  'refused password': {
    objects: [
      object('v1', 'Secret', { stringData: { password: 'abc\n' } }, { name: 'db' }),
      pod(says('', { env: [...needsPassword.env, { name: 'LINE', value: 'FATAL: password authentication failed' }] })),
    ],
    chain: 'Crashed > LoginRefused',
    says: 'PASSWORD is the key "password" of secret/db',
  },
  'secret in place of a config map': {
    objects: [object('v1', 'Secret'), pod({ envFrom: [{ configMapRef: { name: 'web' } }] })],
    chain: 'ContainerConfigInvalid > NotFound',
    says: 'a Secret has this name',
  },
  'broken dependency': {
    objects: [
      renamed('db', pod({ image: 'typo' })),
      renamed('db', service()),
      pod(says('dial tcp db:80: connection refused')),
    ],
    chain: 'Crashed > NoEndpoints > ImageNotFound',
    says: 'pod/db cannot get the image',
  },
  'errors of a running program': {
    objects: [renamed('cache', service()), deployment(running(says('getaddrinfo ENOTFOUND cahce', {}, 'complains')))],
    chain: 'LogsErrors > NotFound',
    says: 'similar names: cache',
  },
};
