import { expect, it } from 'vitest';
import type { Changes } from '../../../test/findings.ts';
import { created, createFindings, withChanges } from '../../../test/findings.ts';
import { goodPod } from '../../../test/good-pod.ts';
import { podKind } from './kind.ts';

const container = 'spec/containers/0';
const appArmor = 'container.apparmor.security.beta.kubernetes.io/';
const seccomp = 'seccomp.security.alpha.kubernetes.io/pod';
const claims = { 'spec/resourceClaims': [{ name: 'gpu', resourceClaimName: 'gpu' }] };
const account = (runAsUserName: string): Changes => ({ 'spec/securityContext/windowsOptions': { runAsUserName } });
const iscsi = {
  targetPortal: 'p'.repeat(70),
  iqn: 'iqn.2001-04.com.example:a',
  lun: 0,
  initiatorName: 'iqn.2001-04.com.example:b',
};

/** A part of an error, and the changes of a valid pod that cause it. */
const refusals: readonly (readonly [string, Changes])[] = [
  [
    'procMount: Invalid value: "Unmasked": `hostUsers` must be false',
    { [`${container}/securityContext/procMount`]: 'Unmasked' },
  ],
  ['spec.hostNetwork: Forbidden: when `hostUsers` is false', { 'spec/hostUsers': false, 'spec/hostNetwork': true }],
  ['spec.HostPID: Forbidden', { 'spec/hostUsers': false, 'spec/hostPID': true }],
  ['spec.HostIPC: Forbidden', { 'spec/hostUsers': false, 'spec/hostIPC': true }],
  [
    'volumeDevices: Forbidden',
    {
      'spec/hostUsers': false,
      'spec/volumes/2': { name: 'disk', persistentVolumeClaim: { claimName: 'disk' } },
      [`${container}/volumeDevices`]: [{ name: 'disk', devicePath: '/dev/disk' }],
    },
  ],
  [
    "when 'hostNetwork' is true",
    { 'spec/hostNetwork': true, 'spec/securityContext/sysctls': [{ name: 'net/core/somaxconn', value: '1' }] },
  ],
  [
    "when 'hostIPC' is true",
    { 'spec/hostIPC': true, 'spec/securityContext/sysctls': [{ name: 'kernel.shmmax', value: '1' }] },
  ],
  ['spec.shareProcessNamespace: Invalid value', { 'spec/hostPID': true, 'spec/shareProcessNamespace': true }],
  ['must not be padded', { 'spec/securityContext/appArmorProfile': { type: 'Localhost', localhostProfile: ' web' } }],
  [
    'more than 4095 bytes',
    { 'spec/securityContext/appArmorProfile': { type: 'Localhost', localhostProfile: 'a'.repeat(4096) } },
  ],
  ['container not found', { 'metadata/annotations': { [`${appArmor}other`]: 'unconfined' } }],
  ['invalid AppArmor profile name: "web"', { 'metadata/annotations': { [`${appArmor}web`]: 'web' } }],
  [
    'apparmor type in annotation and field',
    {
      'metadata/annotations': { [`${appArmor}web`]: 'unconfined' },
      [`${container}/securityContext/appArmorProfile`]: { type: 'RuntimeDefault' },
    },
  ],
  ['must be a valid seccomp profile', { 'metadata/annotations': { [seccomp]: 'strict' } }],
  ["must not contain '..'", { 'metadata/annotations': { [seccomp]: 'localhost/../a' } }],
  [
    'seccomp profile in annotation and field',
    {
      'metadata/annotations': { [seccomp]: 'localhost/a' },
      'spec/securityContext/seccompProfile': { type: 'Localhost', localhostProfile: 'b' },
    },
  ],
  [
    'tolerations[0].operator: Unsupported value',
    { 'metadata/annotations': { 'scheduler.alpha.kubernetes.io/tolerations': '[{"key":"a","operator":"Like"}]' } },
  ],
  [
    'metadata.annotations: Invalid value',
    { 'metadata/annotations': { 'scheduler.alpha.kubernetes.io/tolerations': '{}' } },
  ],
  ['gmsaCredentialSpecName: Invalid value', { 'spec/securityContext/windowsOptions': { gmsaCredentialSpecName: 'A' } }],
  [
    'gmsaCredentialSpec cannot be an empty',
    { [`${container}/securityContext/windowsOptions`]: { gmsaCredentialSpec: '' } },
  ],
  ['control characters', account('a\tb')],
  ['more than one backslash', account('a\\b\\c')],
  ['NetBios', account('.shop\\web')],
  ['User cannot be empty', account('shop\\')],
  ['only periods or spaces', account('. .')],
  ['following characters', account('web@shop')],
  ['hostNetwork must be true if', { 'spec/securityContext/windowsOptions': { hostProcess: true } }],
  [
    'then all containers must be',
    { 'spec/hostNetwork': true, [`${container}/securityContext/windowsOptions`]: { hostProcess: true } },
  ],
  [
    'value must be identical',
    {
      'spec/securityContext/windowsOptions': { hostProcess: false },
      'spec/hostNetwork': true,
      'spec/initContainers': undefined,
      [`${container}/securityContext/windowsOptions`]: { hostProcess: true },
    },
  ],
  ['spec.os: Unsupported value', { 'spec/os/name': 'plan9' }],
  [
    'for non-sidecar initContainers',
    { 'spec/initContainers/0/resizePolicy': [{ resourceName: 'cpu', restartPolicy: 'RestartContainer' }] },
  ],
  ['3Mi is not positive integer multiple of hugepages-2Mi', { 'spec/overhead': { cpu: '1', 'hugepages-2Mi': '3Mi' } }],
  ['must be a standard resource for containers', { 'spec/overhead': { pods: '1' } }],
  ['aggregate container requests of 500m', { 'spec/resources/requests': { cpu: '100m' } }],
  ['less than or equal to pod limits of 600m', { 'spec/resources/limits': { cpu: '600m' } }],
  [
    'aggregate container limits of 4Mi',
    {
      'spec/resources': { limits: { 'hugepages-2Mi': '2Mi' }, requests: { cpu: '1' } },
      [`${container}/resources`]: { limits: { cpu: '1' } },
      'spec/initContainers/0/resources/limits': { cpu: '1', 'hugepages-2Mi': '4Mi' },
    },
  ],
  ['claims may not be set for Resources at pod-level', { ...claims, 'spec/resources/claims': [{ name: 'gpu' }] }],
  [
    'claims[1]: Duplicate value: "gpu"',
    { ...claims, [`${container}/resources/claims`]: [{ name: 'gpu', request: 'a' }, { name: 'gpu' }] },
  ],
  [
    'claims[0].request: Invalid value',
    { ...claims, [`${container}/resources/claims`]: [{ name: 'gpu', request: 'A' }] },
  ],
  ['pod.spec.resourceClaims which is empty', { [`${container}/resources/claims`]: [{ name: 'gpu' }] }],
  ['resourceClaimName: Invalid value: ""', { 'spec/resourceClaims': [{ name: 'gpu', resourceClaimName: '' }] }],
  [
    'static pods do not support resource claims',
    { ...claims, 'spec/nodeName': 'a', 'metadata/annotations': { 'kubernetes.io/config.mirror': 'x' } },
  ],
  ['spec.runtimeClassName: Invalid value: ""', { 'spec/runtimeClassName': '' }],
  ['when serviceAccountName is not set', { 'spec/serviceAccountName': undefined }],
  ['unsupported pod version: v2', { [`${container}/env/0/valueFrom/fieldRef/apiVersion`]: 'v2' }],
  ['volumes[2].name: Invalid value: "disk": Total length', { 'spec/volumes/2': { name: 'disk', iscsi } }],
];

it.each(refusals)('a new pod is refused: %s', (text, changes) => {
  expect(createFindings(podKind, withChanges(goodPod, Object.entries(changes)))).toContainEqual(
    expect.stringContaining(text),
  );
});

it.each<[string, Changes]>([
  [
    'an unmasked /proc in a user namespace',
    { 'spec/hostUsers': false, [`${container}/securityContext/procMount`]: 'Unmasked' },
  ],
  ['an account in a domain', account('shop.example\\web')],
  [
    'two requests of one claim',
    {
      ...claims,
      [`${container}/resources/claims`]: [
        { name: 'gpu', request: 'a' },
        { name: 'gpu', request: 'b' },
      ],
    },
  ],
  [
    'the old name of the default seccomp profile',
    {
      'metadata/annotations': { [seccomp]: 'docker/default' },
      'spec/securityContext/seccompProfile': { type: 'RuntimeDefault' },
    },
  ],
])('a new pod may have %s', (_, changes) => {
  expect(createFindings(podKind, withChanges(goodPod, Object.entries(changes)))).toEqual([]);
});

it("gives a container the AppArmor profile of its annotation instead of the pod's", () => {
  const pod = withChanges(goodPod, [
    ['metadata/annotations', { [`${appArmor}web`]: 'localhost/web' }],
    ['spec/securityContext/appArmorProfile', { type: 'RuntimeDefault' }],
  ]);
  expect(createFindings(podKind, pod)).toEqual([]);
  expect(created(podKind, pod).spec.containers[0]?.securityContext?.appArmorProfile).toEqual({
    type: 'Localhost',
    localhostProfile: 'web',
  });
});
