import { pods } from '@trireme/schema/resources';
import { expect, it } from 'vitest';
import { createCluster } from '../src/node/index.ts';

const plain = 'containers: [{ name: a, image: web }]';
const term = 'topologyKey: NAME, labelSelector: {}';
const required = 'requiredDuringSchedulingIgnoredDuringExecution';

// Every JavaScript object seems to have the key 'constructor'.
it.each([
  ['a container', 'containers: [{ name: NAME, image: web }]', 'Running'],
  [
    'a container that waits',
    'initContainers: [{ name: a, image: web, command: [sleep, "99"] }], containers: [{ name: NAME, image: web }]',
    'PodInitializing',
  ],
  ['a missing image', 'containers: [{ name: a, image: NAME }]', 'ImagePullBackOff'],
  [
    'the key of a spread',
    `${plain}, topologySpreadConstraints: [{ ${term}, maxSkew: 1, whenUnsatisfiable: DoNotSchedule }]`,
    'Unschedulable',
  ],
  ['the key of a pod affinity', `${plain}, affinity: { podAffinity: { ${required}: [{ ${term} }] } }`, 'Unschedulable'],
  [
    'the key of a node affinity',
    `${plain}, affinity: { nodeAffinity: { ${required}: { nodeSelectorTerms: [{ matchExpressions: [{ key: NAME, operator: Exists }] }] } } }`,
    'Unschedulable',
  ],
])('"constructor" is an ordinary name for %s', async (_what, spec, expected) => {
  for (const name of ['ordinary', 'constructor']) {
    const images = { [name]: { pullError: { code: 'image-not-found', message: 'not found' } } } as const;
    await using cluster = await createCluster({ time: 'virtual', images });
    await cluster.apply(
      `{ apiVersion: v1, kind: Pod, metadata: { name: a }, spec: { ${spec.replace('NAME', name)} } }`,
    );
    await cluster.sleep(25_000);
    const { status } = await cluster.run(cluster.client.resource(pods).get({ namespace: 'default', name: 'a' }));
    const unscheduled = status?.conditions?.find(({ type }) => type === 'PodScheduled')?.reason;
    expect(unscheduled ?? status?.containerStatuses?.[0]?.state?.waiting?.reason ?? status?.phase, name).toBe(expected);
  }
});
