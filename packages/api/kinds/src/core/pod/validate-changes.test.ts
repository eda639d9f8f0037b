import { expect, it } from 'vitest';
import type { Changes } from '../../../test/findings.ts';
import { changeFindings, created, withChanges } from '../../../test/findings.ts';
import { goodPod } from '../../../test/good-pod.ts';
import { podKind } from './kind.ts';

type Row = readonly [text: string, subresource: string, stored: Changes, changes: Changes];

const appArmor = { 'metadata/annotations': { 'container.apparmor.security.beta.kubernetes.io/web': 'unconfined' } };
const mirror = { 'spec/nodeName': 'a', 'metadata/annotations': { 'kubernetes.io/config.mirror': 'x' } };
const debug = (more: object = {}): Changes => ({
  'spec/ephemeralContainers': [{ name: 'debug', image: 'busybox', ...more }],
});
const terms = 'spec/affinity/nodeAffinity/requiredDuringSchedulingIgnoredDuringExecution/nodeSelectorTerms';
const has = (key: string): object => ({ key, operator: 'Exists' });
const gated = { 'spec/schedulingGates': [{ name: 'wait' }] };
const placed = { ...gated, [terms]: [{ matchExpressions: [has('disk')] }] };
const web = (more: object): Changes => ({ 'status/containerStatuses': [{ name: 'web', ...more }] });
const gpus = (...resources: readonly object[]): Changes =>
  web({ allocatedResourcesStatus: [{ name: 'nvidia.com/gpu', resources }] });
const healthy = { resourceID: 'a', health: 'Healthy' };
const claims = { 'spec/resourceClaims': [{ name: 'gpu', resourceClaimTemplateName: 'gpu' }] };
const mapping = { containerName: 'web', resourceName: 'nvidia.com/gpu', requestName: 'first' };
const extended = (...requestMappings: readonly object[]): Changes => ({
  'status/extendedResourceClaimStatus': { resourceClaimName: 'made', requestMappings },
});
const restartsAfter2 = (exitCode: number): Changes => ({
  'spec/restartPolicy': 'Never',
  'spec/containers/0/restartPolicy': 'Never',
  'spec/containers/0/restartPolicyRules': [{ action: 'Restart', exitCodes: { operator: 'In', values: [2] } }],
  ...web({ state: { terminated: { exitCode } } }),
});
const running = web({ state: { running: {} } });

function findingsOf([, subresource, stored, changes]: Row): readonly string[] {
  return changeFindings(
    podKind,
    withChanges(created(podKind, goodPod), Object.entries(stored)),
    subresource,
    Object.entries(changes),
  );
}

it.each<Row>([
  ['static pods do not support ephemeral containers', 'ephemeralcontainers', mirror, debug()],
  ['restartPolicy: Forbidden', 'ephemeralcontainers', {}, debug({ restartPolicy: 'Always' })],
  ['resources: Forbidden', 'ephemeralcontainers', claims, debug({ resources: { claims: [{ name: 'gpu' }] } })],
  [
    'cannot be set for a linux pod',
    'ephemeralcontainers',
    { 'spec/os/name': 'linux' },
    debug({ securityContext: { windowsOptions: {} } }),
  ],
  [
    'volumeName: Not found',
    'ephemeralcontainers',
    {},
    debug({ env: [{ name: 'A', valueFrom: { fileKeyRef: { volumeName: 'none', path: 'a', key: 'a' } } }] }),
  ],
  ['without support for resize', 'resize', running, { 'spec/containers/0/resources/requests/cpu': '600m' }],
  ['may not add AppArmor annotations', '', {}, appArmor],
  ['may not remove or update AppArmor annotations', 'status', appArmor, { 'metadata/annotations': {} }],
  ['may not remove or update mirror pod annotation', 'status', mirror, { 'metadata/annotations': {} }],
  ['no additions/deletions', '', placed, { [`${terms}/1`]: { matchExpressions: [has('gpu')] } }],
  ['only additions are allowed', '', placed, { [`${terms}/0/matchExpressions`]: [has('gpu')] }],
  ['only additions are allowed', '', { ...gated, [terms]: [{}] }, { [`${terms}/0/matchExpressions`]: [has('gpu')] }],
  ['already bound to a node', 'status', { 'spec/nodeName': 'a' }, { 'status/nominatedNodeName': 'b' }],
  ['status.observedGeneration: Invalid', 'status', {}, { 'status/observedGeneration': -1 }],
  [
    'conditions[0].observedGeneration: Invalid',
    'status',
    {},
    { 'status/conditions': [{ type: 'Ready', observedGeneration: -1 }] },
  ],
  ['conditions[0].Type: Invalid', 'status', {}, { 'status/conditions': [{ type: 'a b' }] }],
  ['may not be transitioned', 'status', restartsAfter2(1), running],
  ['user.linux.uid: Invalid', 'status', {}, web({ user: { linux: { uid: -1, gid: 0 } } })],
  [
    'supplementalGroups[0]: Invalid',
    'status',
    {},
    web({ user: { linux: { uid: 0, gid: 0, supplementalGroups: [-1] } } }),
  ],
  ['an entry in `spec.resourceClaims`', 'status', {}, { 'status/resourceClaimStatuses': [{ name: 'gpu' }] }],
  [
    'resourceClaimStatuses[1].name: Duplicate',
    'status',
    claims,
    { 'status/resourceClaimStatuses': [{ name: 'gpu' }, { name: 'gpu' }] },
  ],
  ['at least one request mapping', 'status', {}, extended()],
  ['containerName: Invalid', 'status', {}, extended({ ...mapping, containerName: 'other' })],
  ['resourceName: Invalid', 'status', {}, extended({ ...mapping, resourceName: 'example.com/other' })],
  ["container's resource requests", 'status', {}, web({ allocatedResourcesStatus: [{ name: 'example.com/other' }] })],
  ["container's resource claims", 'status', claims, web({ allocatedResourcesStatus: [{ name: 'claim:gpu' }] })],
  ['health: Unsupported', 'status', {}, gpus({ ...healthy, health: 'Fine' })],
  ['message: Too long', 'status', {}, gpus({ ...healthy, message: 'a'.repeat(1025) })],
  ['resourceID: Duplicate', 'status', {}, gpus(healthy, healthy)],
])('a change of a pod is refused: %s', (...row) => {
  expect(findingsOf(row)).toEqual([expect.stringContaining(row[0])]);
});

it.each<Row>([
  ['a first node affinity while it is gated', '', gated, { [terms]: [{ matchExpressions: [has('gpu')] }] }],
  ['a further requirement while it is gated', '', placed, { [`${terms}/0/matchExpressions/1`]: has('gpu') }],
  ['a restart by a rule', 'status', restartsAfter2(2), running],
  ['the health of its devices', 'status', {}, gpus(healthy)],
  [
    'the health of a device from the claim for extended resources',
    'status',
    extended(mapping),
    web({ allocatedResourcesStatus: [{ name: 'claim:made/first' }] }),
  ],
  [
    'a resize of a container with claims',
    'resize',
    { ...claims, 'spec/containers/0/resources/claims': [{ name: 'gpu' }] },
    { 'spec/containers/0/resources/requests/cpu': '600m' },
  ],
])('a pod may get %s', (...row) => {
  expect(findingsOf(row)).toEqual([]);
});
