import type { ApiObject } from '@trireme/schema';
import { configmaps } from '@trireme/schema/resources';
import { expect, it } from 'vitest';
import { explain } from '../explain.ts';
import { firstCauses } from '../finding.ts';
import type { Read } from '../reads.ts';
import { selectFrom } from '../select-objects.ts';

const nowMs = 3_600_000;
const lately = { count: 5, firstMs: nowMs - 9000, lastMs: nowMs - 1000 };
const object = (apiVersion: string, kind: string, fields: object, name = 'web') => ({
  apiVersion,
  kind,
  metadata: { name, uid: name, namespace: 'shop', labels: { app: 'web', 'kubernetes.io/service-name': 'web' } },
  ...fields,
});
const states = {
  ready: { ready: true, state: { running: {} } },
  unready: { ready: false, state: { running: {} } },
  crashed: { ready: false, state: { terminated: { exitCode: 1 } } },
};
const container = {
  name: 'app',
  resources: { limits: { cpu: '10m', memory: '32Mi' } },
  readinessProbe: { httpGet: { path: '/', port: 80 } },
  envFrom: [{ configMapRef: { name: 'web' } }],
  volumeMounts: [
    { name: 'data', mountPath: '/data' },
    { name: 'files', mountPath: '/etc/app' },
  ],
};
const volumes = [
  { name: 'data', persistentVolumeClaim: { claimName: 'data' } },
  { name: 'files', configMap: { name: 'web' } },
];
const pod = (state: keyof typeof states, name?: string, spec?: object) =>
  object(
    'v1',
    'Pod',
    {
      spec: { nodeName: 'a', containers: [{ ...container, ...spec }], volumes },
      status: {
        phase: 'Running',
        conditions: [{ type: 'Ready', status: state === 'ready' ? 'True' : 'False' }],
        containerStatuses: [{ name: 'app', restartCount: 0, ...states[state] }],
      },
    },
    name,
  );

interface Facts {
  readonly evidence?: object;
  readonly log?: string;
  readonly probe?: string;
  readonly listensOn?: number;
  readonly portName?: string;
  /** Further objects, and further fields of the container. */
  readonly others?: readonly ApiObject[];
  readonly spec?: object;
}

/** 'failing OOMKilled', with a question mark after a guess. */
function verdict(
  subject: ApiObject,
  { evidence, log, probe = 'refused', listensOn = 80, portName, others = [] }: Facts,
): string {
  const endpoints = [
    { addresses: ['10.0.0.1'], hostname: 'web-0', conditions: { ready: false } },
    { addresses: ['10.0.0.2'] },
  ];
  const objects = [
    subject,
    pod('ready', 'old'),
    ...others,
    object('v1', 'ConfigMap', { data: { MAX: '1.048576e+06', 'app.conf': 'a\nlsten 80' } }),
    object('v1', 'Service', { spec: { selector: { app: 'web' }, ports: [{ port: 80, name: portName }] } }),
    object('discovery.k8s.io/v1', 'EndpointSlice', { endpoints }),
  ];
  const event = { involvedObject: { fieldPath: '{app}' }, message: `Readiness probe failed: ${probe}` };
  const none = { containers: [], mounts: [], locks: [], failedLookups: [], answers: [], certificates: [] };
  const answer = (read: Read): unknown => {
    if (read.type === 'evidence') return { items: [{ ...none, ...evidence }] };
    if (read.type === 'log') return log;
    if (read.type === 'resources') return [{ ref: configmaps, verbs: ['watch'] }];
    if (read.type === 'listeners') return [{ protocol: 'TCP', address: '::', port: listensOn }];
    if (!('ref' in read)) return undefined;
    const ofKind = objects.filter(({ kind }) => kind === read.ref.kind);
    if (read.type === 'list') return read.ref.kind === 'Event' ? [event] : selectFrom(ofKind)(read);
    return ofKind.find(({ metadata }) => metadata.name === read.name) ?? (ofKind[0] && 'absent');
  };
  const reading = explain(subject, { nowMs });
  let step = reading.next();
  while (!step.done) step = reading.next(answer(step.value));
  const causes = firstCauses(step.value).map(({ reason, isGuess }) => (isGuess ? `${reason}?` : reason));
  return [step.value.state, ...causes].join(' ');
}

const ofContainer = (more: object) => ({ containers: [{ name: 'app', ...more }] });
const throttled = ofContainer({ throttling: { ...lately, percent: 99 } });
const lookup = (name: string) => ({ failedLookups: [{ ...lately, name, code: 'NXDOMAIN' }] });
const odd = (name: string, flaw: string) => ofContainer({ oddVariables: [{ name, flaw }] });
const writing = (...written: readonly string[]) => ({ files: [{ container: 'app', written, directories: [] }] });
const running = (line: string) => ({ readinessProbe: { exec: { command: line.split(' ') } } });
const createdAt = (kind: string, name: string, time: string) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name, creationTimestamp: `1970-01-01T${time}:00Z` },
});
const password = { env: [{ name: 'PASSWORD', valueFrom: { secretKeyRef: { name: 'db', key: 'a' } } }] };
const closed = [
  object('v1', 'Namespace', {}, 'shop'),
  object('networking.k8s.io/v1', 'NetworkPolicy', { spec: { podSelector: {}, policyTypes: ['Egress'] } }),
];
const space = (availableBytes: number) => ({ mounts: [{ volume: 'data', totalBytes: 1000, availableBytes }] });

it.each<[string, keyof typeof states, Facts]>([
  ['failing OOMKilled', 'ready', { evidence: ofContainer({ memoryKills: lately }) }],
  ['ok Ready', 'ready', { evidence: ofContainer({ memoryKills: { ...lately, lastMs: 0 } }) }],
  ['failing NoSpaceLeft', 'ready', { evidence: space(0) }],
  ['ok Ready', 'ready', { evidence: space(500) }],
  ['ok CpuThrottled?', 'ready', { evidence: throttled }],
  ['failing CpuThrottled ProbeTimeout', 'unready', { evidence: throttled, probe: 'timeout' }],
  ['ok NotFound?', 'ready', { evidence: lookup('db') }],
  ['ok Ready', 'ready', { evidence: lookup('web') }],
  ['failing NameNotResolved', 'crashed', { evidence: lookup('db.prod'), log: "bad address 'db.prod'" }],
  ['failing Crashed', 'crashed', { evidence: lookup('db'), log: 'panic: nil map' }],
  ['failing HostnameNotReady', 'unready', { log: "nc: bad address 'web-0.web'", listensOn: 7000 }],
  ['failing NotListening', 'unready', { listensOn: 7000 }],
  ['failing ProbeHostRefused', 'unready', { probe: 'statuscode: 400', log: 'Invalid HTTP_HOST header' }],
  ['failing ProbeRequestRefused', 'unready', { probe: 'statuscode: 400' }],
  [
    'failing VolumeLocked',
    'crashed',
    { log: 'cannot lock', evidence: { locks: [{ claim: 'data', path: '/data/a' }] } },
  ],
  ['failing VolumeLocked?', 'crashed', { log: 'database is locked' }],
  ['failing SettingRefused?', 'crashed', { log: 'parsing "1.048576e+06": invalid syntax' }],
  ['failing SettingRefused?', 'crashed', { log: '[emerg] unknown directive in /etc/app/app.conf:2' }],
  ['failing Crashed', 'crashed', { log: 'info: /etc/app/a: read-only file system\npanic: nil map' }],
  ['failing MountUnsuitable?', 'crashed', { log: 'read /etc/app: is a directory' }],
  [
    'failing ProbeSchemeWrong',
    'unready',
    {
      probe: 'statuscode: 400',
      evidence: ofContainer({ readinessPage: 'Client sent an HTTP request to an HTTPS server' }),
    },
  ],
  ['failing ProbeRedirected', 'unready', { probe: 'Get "https://10.0.0.1:443/": refused' }],
  ['failing NotListening', 'unready', { probe: 'Connection refused', spec: running('wget localhost:81') }],
  ['failing ProbeCommandWrong', 'unready', { spec: { ...password, ...running('ping $(PASSWORD)') } }],
  ['failing ValueMalformed', 'crashed', { log: 'Access denied for app', evidence: odd('DB_PASSWORD', 'newline') }],
  ['failing Crashed', 'crashed', { log: 'panic: nil map', evidence: odd('DB_PASSWORD', 'newline') }],
  ['failing ValueMalformed', 'crashed', { log: "bad address 'app'", evidence: odd('DSN', 'url-password') }],
  ['failing Crashed', 'crashed', { log: "bad address 'rest@db'" }],
  ['failing VariableNotExpanded', 'crashed', { log: "bad address '$HOST'", spec: { command: ['nc', '$HOST'] } }],
  ['failing LoginRefused', 'crashed', { log: 'wrong password', spec: password }],
  [
    'failing PasswordOutdated?',
    'crashed',
    {
      log: 'wrong password',
      spec: password,
      others: [createdAt('Secret', 'db', '00:30'), createdAt('PersistentVolumeClaim', 'data', '00:10')],
    },
  ],
  ['failing VolumeNotPermitted?', 'crashed', { log: 'mkdir wal: permission denied' }],
  ['failing VolumeNotMounted?', 'crashed', { log: '/etc/app.conf: no such file', spec: { volumeMounts: [] } }],
  ['failing MountConflict', 'crashed', { log: 'error mounting "/a" to rootfs at "/etc/app": not a directory' }],
  ['ok DataNotPersisted?', 'ready', { evidence: writing('/srv/app.db') }],
  ['ok Ready', 'ready', { evidence: writing('/srv/index', '/data/app.db') }],
  ['ok Ready', 'ready', { evidence: writing('/tmp/a') }],
  ['ok NoSearchDomain?', 'ready', { evidence: { failedLookups: [{ ...lately, name: 'web', isBare: true }] } }],
  ['failing NameInvalid', 'crashed', { log: "bad address 'old'" }],
  ['failing DeniedByPolicy', 'unready', { evidence: { peers: [{ host: '192.0.2.1', port: 443 }] }, others: closed }],
  ['failing PortNotFound?', 'unready', { log: 'using web:81\ntimeout' }],
  [
    'failing StaleAddress?',
    'crashed',
    {
      log: 'dial tcp 10.0.0.7:80',
      others: [
        object(
          'v1',
          'Node',
          { spec: { podCIDRs: ['10.0.0.0/24'] }, status: { conditions: [{ type: 'Ready', status: 'True' }] } },
          'a',
        ),
      ],
    },
  ],
  [
    'failing ProxyInTheWay?',
    'crashed',
    { log: 'proxyconnect: timeout', spec: { env: [{ name: 'HTTP_PROXY', value: 'http://a.test' }] } },
  ],
  ['ok SelectsReplicas?', 'ready', { log: 'ERROR: read-only transaction', evidence: { peers: [{ host: 'web' }] } }],
  ['failing ServiceLinkCollision?', 'crashed', { log: 'cannot connect to web:0' }],
  ['failing UserUnknown', 'crashed', { log: 'KeyError: getpwuid(): uid not found: 1234' }],
  [
    'failing NameInvalid?',
    'crashed',
    { log: "bad address 'web:80'", spec: { env: [{ name: 'HOST', value: 'web:80' }] } },
  ],
  ['failing ConnectsToItself?', 'crashed', { log: "Can't connect to local MySQL server through socket '/run/a.sock'" }],
  ['failing SettingRefused?', 'crashed', { log: '>>> "1Gi"\nmust be a number', spec: { args: ['--size', '1Gi'] } }],
  [
    'failing SetUpSkipped?',
    'crashed',
    { log: "Unknown database 'shop'", spec: { env: [{ name: 'A_DB', value: 'shop' }] } },
  ],
  ['ok Ready', 'ready', { evidence: { files: [{ container: 'app', written: [], directories: ['/srv/data'] }] } }],
  ['failing CommandNotFound', 'crashed', { log: 'sh: jq: not found' }],
  ['failing NotFound?', 'crashed', { log: 'configmaps "lock" not found' }],
  ['failing Crashed', 'crashed', { log: 'configmaps "web" not found' }],
  ['ok LogsErrors?', 'ready', { log: 'error', evidence: writing('/srv/app.db') }],
  ['failing VariableNotSet', 'crashed', { log: 'DB_URL is not set' }],
  ['failing NotFound', 'crashed', { log: "/data/a: Permission denied\nwget: bad address 'db'" }],
])('says "%s" of a pod that is %s, with %j', (expected, state, facts) => {
  expect(verdict(pod(state, 'web', facts.spec), facts)).toBe(expected);
});

const backend = { namespace: 'shop', service: 'web', port: 80 };
const answers = (...all: readonly object[]) => ({
  answers: all.map((each) => ({ ...lately, rule: 'a.test/', request: 'GET /a', sentPath: '/a', backend, ...each })),
});
const valid = { names: [], coversHost: true, notBeforeMs: 0, notAfterMs: 9 * nowMs };
const serving = (served: unknown, host = 'a.test') => ({ certificates: [{ host, served }] });

it.each<[string, object, string?]>([
  ['ok Ready', serving(valid)],
  ['ok ChainIncomplete?', serving({ ...valid, chainLength: 1 })],
  ['failing CertificateExpired', serving({ ...valid, notAfterMs: 1 })],
  ['failing CertificateNameWrong', serving({ ...valid, coversHost: false })],
  ['failing CertificateUnusable', serving('unusable')],
  ['failing HostWithoutCertificate', serving('none', 'b.test')],
  ['failing BackendProtocolWrong', answers({ status: 400, sign: 'wants-tls' })],
  ['failing BackendProtocolWrong?', answers({ status: 400 }), 'https'],
  ['ok BackendProtocolWrong?', {}, 'https'],
  ['ok Ready', answers({ status: 200 }), 'https'],
  ['failing BackendTimeout', answers({ status: 504, sign: 'timeout', ownText: '' })],
  ['failing BackendAnswersError', answers({ status: 500 })],
  ['ok BackendAnswersError', answers({ status: 500 }, { status: 200, lastMs: nowMs })],
  ['ok Ready', answers({ status: 500, lastMs: 0 })],
  ['ok Ready', answers({ status: 503, sign: 'no-endpoint', ownText: '' })],
  ['ok BackendPathWrong?', answers({ status: 404, rule: 'a.test/a' })],
  ['ok RedirectToPodPort', answers({ status: 301, sign: 'redirect-to-pod-port' })],
  ['ok RequestRefused', answers({ status: 413, ownText: 'too large' })],
])('says "%s" of an Ingress with %j', (expected, evidence, portName = 'http') => {
  const ingress = object('networking.k8s.io/v1', 'Ingress', {
    spec: {
      ingressClassName: 'trireme',
      defaultBackend: { service: { name: 'web', port: { number: 80 } } },
      tls: [{ hosts: ['a.test'] }],
    },
    status: { loadBalancer: { ingress: [{ ip: '10.0.0.9' }] } },
  });
  expect(verdict(ingress, { evidence, portName })).toBe(expected);
});

it.each([
  ['kube-system', 'ok NoEndpoints'],
  ['shop', 'failing SelectorMatchesNothing'],
])('judges a Service for the metrics of etcd in %s', (namespace, expected) => {
  const service = object('v1', 'Service', {
    metadata: { name: 'etcd', namespace },
    spec: { clusterIP: 'None', selector: { component: 'etcd' } },
  });
  expect(verdict(service, {})).toBe(expected);
});
