import { fieldErrorMessage, fieldPath } from '@trireme/api-machinery';
import { pemText, toBase64, utf8 } from '@trireme/base';
import type { ResourceAttributes, SelfSubjectAccessReview } from '@trireme/schema/types/authorization/v1';
import type { Binding } from '@trireme/schema/types/core/v1';
import { describe, expect, it } from 'vitest';
import { validatingAdmissionPolicyKind } from '../src/admissionregistration/validating-admission-policy/kind.ts';
import { validatingWebhookConfigurationKind } from '../src/admissionregistration/validating-webhook-configuration/kind.ts';
import { customResourceDefinitionKind } from '../src/apiextensions/custom-resource-definition/kind.ts';
import { deploymentKind } from '../src/apps/deployment/kind.ts';
import { statefulSetKind } from '../src/apps/stateful-set/kind.ts';
import { horizontalPodAutoscalerKind } from '../src/autoscaling/horizontal-pod-autoscaler/kind.ts';
import { jobKind } from '../src/batch/job/kind.ts';
import { clusterTrustBundleKind } from '../src/certificates/cluster-trust-bundle/kind.ts';
import { endpointsKind } from '../src/core/endpoints/kind.ts';
import { eventKind } from '../src/core/event/kind.ts';
import { limitRangeKind } from '../src/core/limit-range/kind.ts';
import { nodeKind } from '../src/core/node/kind.ts';
import { secretKind } from '../src/core/secret/kind.ts';
import { serviceKind } from '../src/core/service/kind.ts';
import { endpointSliceKind } from '../src/discovery/endpoint-slice/kind.ts';
import { eventsEventKind } from '../src/events/event/kind.ts';
import type { Kind } from '../src/kind.ts';
import { ingressKind } from '../src/networking/ingress/kind.ts';
import { runtimeClassKind } from '../src/node/runtime-class/kind.ts';
import { validateEnvFrom, validateFieldRef } from '../src/pod-template/validate-env.ts';
import { resourceClaimKind } from '../src/resource/resource-claim/kind.ts';
import { resourceClaimTemplateKind } from '../src/resource/resource-claim-template/kind.ts';
import { validateRequestPolicy } from '../src/resource/resource-slice/validate-request-policy.ts';
import { validateSelfSubjectAccessReview } from '../src/reviews/access-review.ts';
import { validateBindingRequest } from '../src/reviews/pod-requests.ts';
import type { Changes } from './findings.ts';
import { changeFindings, createFindings, withChanges } from './findings.ts';

/** A part of the error, the subresource (or 'create'), and the changes of a valid object that cause the error. */
type Row = readonly [text: string, write: string, changes: Changes];

function refuses(kind: Kind, fields: object, rows: readonly Row[]): void {
  const valid = { apiVersion: '', kind: kind.ref.kind, metadata: { name: 'a', namespace: 'shop' }, ...fields };
  describe(kind.ref.kind, () => {
    it('accepts the valid object', () => expect(createFindings(kind, valid)).toEqual([]));
    it.each(rows)('%s', (text, write, changes) => {
      const list = Object.entries(changes);
      const findings =
        write === 'create' ? createFindings(kind, withChanges(valid, list)) : changeFindings(kind, valid, write, list);
      expect(findings).toContainEqual(expect.stringContaining(text));
    });
  });
}

const annotated = (annotations: object): Changes => ({ 'metadata/annotations': annotations });

refuses(nodeKind, { spec: { providerID: 'a' } }, [
  ['field cannot be modified once set', '', { 'spec/providerID': 'b' }],
  ['field cannot be cleared once set', '', { 'spec/providerID': undefined }],
  ['spec.externalID: Forbidden', '', { 'spec/externalID': 'b' }],
  [
    'preferAvoidPods[0].PodSignature: Required',
    '',
    annotated({ 'scheduler.alpha.kubernetes.io/preferAvoidPods': '{"preferAvoidPods":[{}]}' }),
  ],
  ['must start with an UpperCamelCase segment', 'status', { 'status/declaredFeatures': ['small'] }],
  ['list must be sorted', 'status', { 'status/declaredFeatures': ['B', 'A'] }],
  ['declaredFeatures[1]: Duplicate', 'status', { 'status/declaredFeatures': ['A', 'A'] }],
  ['taints[0].effect: Required', 'status', annotated({ 'scheduler.alpha.kubernetes.io/taints': '[{"key":"a"}]' })],
  ['nodeSwapStatus.capacity: Invalid', 'create', { 'status/nodeInfo/swap/capacity': 0 }],
]);

const ranges = 'service.beta.kubernetes.io/load-balancer-source-ranges';

refuses(serviceKind, { spec: { ports: [{ port: 80 }] } }, [
  [
    'when both are specified',
    '',
    annotated({
      'service.kubernetes.io/topology-mode': 'Auto',
      'service.kubernetes.io/topology-aware-hints': 'Disabled',
    }),
  ],
  ["may only be used when `type` is 'LoadBalancer'", '', annotated({ [ranges]: '10.0.0.0/8' })],
  [
    '"office": must be a valid CIDR',
    '',
    { 'spec/type': 'LoadBalancer', ...annotated({ [ranges]: '10.0.0.0/8, office' }) },
  ],
]);

refuses(
  serviceKind,
  { spec: { type: 'LoadBalancer', externalTrafficPolicy: 'Local', healthCheckNodePort: 30002, ports: [{ port: 80 }] } },
  [
    ['provided port is already allocated', '', { 'spec/ports/0/nodePort': 30002 }],
    ['not an IP address', 'status', { 'status/loadBalancer/ingress': [{ hostname: '010.0.0.1' }] }],
  ],
);

refuses(limitRangeKind, { spec: { limits: [{ type: 'Container' }] } }, [
  ['ratio 500m is less than 1', '', { 'spec/limits/0/maxLimitRequestRatio/cpu': '500m' }],
]);

refuses(resourceClaimTemplateKind, { spec: { spec: {} } }, [
  ['deletionGracePeriodSeconds: Forbidden', 'create', { 'spec/metadata/deletionGracePeriodSeconds': 0 }],
  ['spec.metadata.name: Forbidden', 'create', { 'spec/metadata/name': 'a' }],
]);

refuses(
  customResourceDefinitionKind,
  {
    metadata: { name: 'as.example.com' },
    spec: {
      group: 'example.com',
      scope: 'Cluster',
      names: { plural: 'as', kind: 'A' },
      versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }],
    },
  },
  [["'schema' is not supported", 'create', { 'spec/versions/0/schema/openAPIV3Schema/$schema': 'draft-04' }]],
);

refuses(endpointsKind, { subsets: [{ addresses: [{ ip: '10.0.0.1' }], ports: [{ port: 80 }] }] }, [
  ['appProtocol: Invalid', '', { 'subsets/0/ports/0/appProtocol': 'a b' }],
]);

refuses(endpointSliceKind, { addressType: 'IPv6', endpoints: [{ addresses: ['fd00::1'] }] }, [
  ['must be in canonical form', '', { 'endpoints/0/addresses': ['FD00:0::1'] }],
  ['forNodes[0].name: Invalid', '', { 'endpoints/0/hints/forNodes': [{ name: 'A' }] }],
  ['forNodes[1].name: Duplicate', '', { 'endpoints/0/hints/forNodes': [{ name: 'a' }, { name: 'a' }] }],
  ['forNodes: Too many', '', { 'endpoints/0/hints/forNodes': [...'abcdefghi'].map((name) => ({ name })) }],
]);

const eventTime = '2026-01-01T00:00:00.000000Z';

refuses(eventKind, { involvedObject: { namespace: 'shop' } }, [
  ['does not match event.namespace', 'create', { involvedObject: {}, 'metadata/namespace': 'kube-system' }],
  ['can have at most 1024 characters', 'create', { eventTime, message: 'a'.repeat(1025) }],
]);

refuses(
  eventsEventKind,
  {
    eventTime,
    regarding: { namespace: 'shop' },
    reportingController: 'a',
    reportingInstance: 'a',
    action: 'A',
    reason: 'A',
    type: 'Normal',
  },
  [
    ['reportingController: Invalid value: "b": field is immutable', '', { reportingController: 'b' }],
    ['reportingInstance: Invalid', '', { reportingInstance: 'b' }],
    ['count: Invalid', '', { deprecatedCount: 2 }],
    ['series.count: Invalid', '', { series: { count: 1, lastObservedTime: eventTime } }],
  ],
);

const workload = {
  spec: {
    selector: { matchLabels: { app: 'a' } },
    template: { metadata: { labels: { app: 'a' } }, spec: { containers: [{ name: 'a', image: 'a' }] } },
  },
};
const template = 'spec/template/spec';

refuses(statefulSetKind, workload, [
  ['maxUnavailable: Invalid value: 0: cannot be 0', '', { 'spec/updateStrategy/rollingUpdate/maxUnavailable': 0 }],
  ['a valid percent string', '', { 'spec/updateStrategy/rollingUpdate/maxUnavailable': '' }],
  ['must not be greater than 100%', '', { 'spec/updateStrategy/rollingUpdate/maxUnavailable': '101%' }],
  ['spec.podManagementPolicy: Invalid', '', { 'spec/podManagementPolicy': 'Parallel' }],
]);

it('an update may name any type for the claims of a StatefulSet', () => {
  const claim = { metadata: { name: 'a' }, spec: {} };
  const set = withChanges({ apiVersion: '', kind: '', metadata: { name: 'a' }, ...workload }, [
    ['spec/volumeClaimTemplates', [claim]],
  ]);
  expect(changeFindings(statefulSetKind as Kind, set, '', [['spec/volumeClaimTemplates/0/kind', 'pvc']])).toEqual([]);
});

it.each([
  ['1500m', 0],
  ['1u', 0],
  ['400m', 0],
  ['3', 1],
])('steps of %s from 2 to 4 cause %i errors', (step, count) => {
  expect([...validateRequestPolicy({ default: '4', validRange: { min: '2', step } }, '9', fieldPath())]).toHaveLength(
    count,
  );
});

it('the name of a source of variables may end with a dash', () => {
  expect([...validateEnvFrom([{ secretRef: { name: 'a-', optional: true } }], fieldPath())]).toEqual([]);
});

it('a variable may name the node by spec.host', () => {
  const ref = { apiVersion: 'v1', fieldPath: 'spec.host' };
  expect([...validateFieldRef(ref, fieldPath('env'), ['spec.nodeName'])]).toEqual([]);
});

refuses(deploymentKind, workload, [
  ['status.terminatingReplicas: Invalid', 'status', { 'status/terminatingReplicas': -1 }],
  ['image.reference: Required', '', { [`${template}/volumes`]: [{ name: 'a', image: {} }] }],
  [
    'exists in both matchLabelKeys and labelSelector',
    '',
    {
      [`${template}/topologySpreadConstraints`]: [
        {
          maxSkew: 1,
          topologyKey: 'zone',
          whenUnsatisfiable: 'DoNotSchedule',
          matchLabelKeys: ['app'],
          labelSelector: { matchLabels: { app: 'a' }, matchExpressions: [{ key: 'app', operator: 'Exists' }] },
        },
      ],
    },
  ],
]);

refuses(
  horizontalPodAutoscalerKind,
  { spec: { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'a' }, maxReplicas: 2 } },
  [
    [
      'conditions[0].observedGeneration: Invalid',
      'status',
      { 'status/conditions': [{ type: 'A', observedGeneration: -1 }] },
    ],
  ],
);

refuses(runtimeClassKind, { handler: 'a' }, [
  ['tolerations[1]: Duplicate', 'create', { 'scheduling/tolerations': [{ key: 'a' }, { key: 'a' }] }],
]);

const result = { request: 'gpu', driver: 'a', pool: 'a', device: 'a' };

refuses(resourceClaimKind, { spec: { devices: { requests: [{ name: 'gpu', exactly: { deviceClassName: 'a' } }] } } }, [
  ['IPv4-mapped', 'status', { 'status/devices': [{ ...result, networkData: { ips: ['::ffff:1.2.3.0/120'] } }] }],
  [
    'results[0].tolerations[0].key: Invalid',
    'status',
    { 'status/allocation/devices/results': [{ ...result, tolerations: [{ key: 'a b' }] }] },
  ],
]);

it.each<[string, object]>([
  ['target.name: Invalid', { target: { name: 'A' } }],
  ['metadata.labels: Invalid', { metadata: { labels: { zone: 'a b' } }, target: { name: 'a' } }],
  ['metadata.annotations: Invalid', { metadata: { annotations: { 'a b': '' } }, target: { name: 'a' } }],
])('Binding: %s', (text, binding) => {
  expect(validateBindingRequest(binding as Binding).map(fieldErrorMessage)).toEqual([expect.stringContaining(text)]);
});

it.each<[string, ResourceAttributes]>([
  ['requirements or rawSelector is required', { fieldSelector: {} }],
  [
    'at the same time as requirements',
    { labelSelector: { rawSelector: 'a', requirements: [{ key: 'a', operator: 'Exists' }] } },
  ],
  ['requirements[0].key: Required', { fieldSelector: { requirements: [{ key: '', operator: 'Newer' }] } }],
  ['requirements[0].values: Required', { fieldSelector: { requirements: [{ key: 'a', operator: 'In' }] } }],
  [
    'requirements[0].values[0]: Invalid',
    { labelSelector: { requirements: [{ key: 'a', operator: 'In', values: ['a b'] }] } },
  ],
])('SelfSubjectAccessReview: %s', (text, resourceAttributes) => {
  const review = { spec: { resourceAttributes } } as SelfSubjectAccessReview;
  expect(validateSelfSubjectAccessReview(review).map(fieldErrorMessage)).toEqual([expect.stringContaining(text)]);
});

refuses(ingressKind, { spec: { rules: [{ host: '010.example' }] } }, [
  ['host: Invalid value: "010.0.0.1"', '', { 'spec/rules/0/host': '010.0.0.1' }],
  ['hostname: Invalid', 'status', { 'status/loadBalancer/ingress': [{ hostname: '010.0.0.1' }] }],
]);

refuses(secretKind, { type: 'kubernetes.io/dockercfg', data: { '.dockercfg': toBase64(utf8('null')) } }, [
  ['cannot unmarshal', '', { 'data/.dockercfg': toBase64(utf8('[]')) }],
]);

it('only a new Job needs the generated labels', () => {
  const spec = { ...workload.spec, manualSelector: true };
  const job = { apiVersion: '', kind: '', metadata: { name: 'a', uid: '1' }, spec };
  expect(changeFindings(jobKind as Kind, job, '', [['spec/manualSelector', false]])).toEqual([]);
});

const anchor = pemText('CERTIFICATE', 'AAAA');

refuses(clusterTrustBundleKind, { spec: { trustBundle: anchor } }, [
  ['at least one trust anchor', '', { 'spec/trustBundle': ` ${anchor}` }],
]);

const resourceRules = [{ operations: ['*'], apiGroups: [''], apiVersions: ['v1'], resources: ['pods'] }];

refuses(
  validatingAdmissionPolicyKind,
  { spec: { matchConstraints: { resourceRules }, validations: [{ expression: 'true' }] } },
  [['invalid JSONPath', 'status', { 'status/typeChecking/expressionWarnings': [{ fieldRef: 'spec[', warning: 'a' }] }]],
);

describe('the URL of a webhook', () => {
  const kind: Kind = validatingWebhookConfigurationKind;
  const calling = (address: string) => ({
    apiVersion: '',
    kind: '',
    metadata: { name: 'a' },
    webhooks: [
      {
        name: 'a.example.com',
        sideEffects: 'None',
        admissionReviewVersions: ['v1'],
        clientConfig: { url: `https://${address}` },
      },
    ],
  });

  it.each(['a_b:8443/c d', 'a:', '[::1]:1/%2f', '[fe80::1%25eth0]', 'é%c3%a9'])('may be %s', (address) => {
    expect(createFindings(kind, calling(address))).toEqual([]);
  });

  it.each([
    ['a b', 'invalid character " " in host name'],
    ['a\\b', 'in host name'],
    ['a/\n', 'invalid control character'],
    ['a:b', 'invalid port ":b"'],
    ['::1', 'invalid port'],
    ['[::1', 'invalid IP-literal'],
    ['[10.0.0.1]', 'invalid IP-literal'],
    ['a%2eb', 'invalid URL escape "%2e"'],
    ['a/%z', 'invalid URL escape "%z"'],
    ['@a', 'user information'],
  ])('may be %j only if it is stored already', (address, text) => {
    expect(createFindings(kind, calling(address))).toEqual([expect.stringContaining(text)]);
    expect(changeFindings(kind, calling(address), '', [['webhooks/0/timeoutSeconds', 5]])).toEqual([]);
  });
});
