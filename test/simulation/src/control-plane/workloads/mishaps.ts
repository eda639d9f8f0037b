import type { Simulation } from '@trireme/cluster/node';
import { daemonsets, deployments, pods, statefulsets } from '@trireme/cluster/resources';
import { isPodReady } from '@trireme/rules/pods';
import { appOf, closedGates, denyPods, limitPods, stepsOf, takeSteps, templateOf, until } from './steps.ts';

const limitedUpdates = [
  [deployments, { replicas: 2, strategy: { rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } } }],
  [deployments, { replicas: 2, strategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } } }],
  [daemonsets, {}],
  [daemonsets, {}],
  [daemonsets, { updateStrategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } } }],
  [statefulsets, { replicas: 2 }],
  [
    statefulsets,
    { replicas: 2, podManagementPolicy: 'Parallel', updateStrategy: { rollingUpdate: { maxUnavailable: 1 } } },
  ],
] as const;

/** Applies templates in a row whose pods never become ready, or which admission refuses, and then a working one. */
export async function broken(simulation: Simulation): Promise<void> {
  const { apply, random, state } = simulation;
  const [ref, spec] = random.pick(limitedUpdates);
  await apply(appOf(ref.kind, 'web', { ...spec, minReadySeconds: random.below(2) }));
  if (random.chance(0.25)) await denyPods(simulation, 'has(object.spec.readinessGates)');
  await until(simulation, () => state.list(pods).filter(isPodReady).length >= 2);
  const { roll, rollBroken, repair } = stepsOf(simulation, ref, 'web');
  await takeSteps(simulation, 2, [rollBroken, rollBroken, rollBroken, roll]);
  await takeSteps(simulation, 1, [repair]);
}

/** Updates a parallel StatefulSet whose pods were broken from the start. Those below the partition stay so, or are refused. */
export async function partition(simulation: Simulation): Promise<void> {
  const { apply, random, state } = simulation;
  const isRefused = random.chance(0.3);
  if (isRefused) await denyPods(simulation, "object.metadata.name == 'web-0'");
  const { metadata, spec } = templateOf('web');
  const template = { metadata, spec: { ...spec, ...(!isRefused && { readinessGates: closedGates }) } };
  // The pod below the partition uses up one of the limit.
  const updateStrategy = { rollingUpdate: { partition: 1, maxUnavailable: 2 } };
  await apply(
    appOf('StatefulSet', 'web', {
      replicas: 2 + random.below(2),
      podManagementPolicy: 'Parallel',
      updateStrategy,
      template,
    }),
  );
  if (isRefused) return;
  const { rollTo, observed } = stepsOf(simulation, statefulsets, 'web');
  await observed();
  await rollTo(2);
  await until(simulation, () => state.list(pods).some(isPodReady));
  await takeSteps(simulation, 1, [() => rollTo(3)]);
}

/** Changes the retention policy of a StatefulSet while its pods are broken, refused or scaled down. */
export async function retention(simulation: Simulation): Promise<void> {
  const { apply, client, random } = simulation;
  const policy = () => {
    const [whenDeleted, whenScaled] = [random.pick(['Retain', 'Delete']), random.pick(['Retain', 'Delete'])];
    return { persistentVolumeClaimRetentionPolicy: { whenDeleted, whenScaled } };
  };
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec: claim }];
  const podManagementPolicy = random.pick(['OrderedReady', 'Parallel']);
  await apply(appOf('StatefulSet', 'web', { replicas: 2, podManagementPolicy, volumeClaimTemplates, ...policy() }));
  const { change, observed, repair, rollBroken, scale, deletePod } = stepsOf(simulation, statefulsets, 'web');
  const refusePods = () => limitPods(simulation, 0).then(deletePod);
  await takeSteps(simulation, 1, [rollBroken, rollBroken, refusePods, scale]);
  await takeSteps(simulation, 2, [() => change(policy()), () => change(policy()), scale]);
  await observed();
  if (random.chance(0.7)) await client.resource(statefulsets).delete({ name: 'web', namespace: 'default' });
  else await limitPods(simulation, 10).then(repair);
}

/** Runs a Job that would never end, while a quota or a policy refuses some of its pods. */
export async function deadline(simulation: Simulation): Promise<void> {
  const { apply, random } = simulation;
  const completionMode = random.pick(['NonIndexed', 'Indexed']);
  if (completionMode === 'Indexed') await denyPods(simulation, "object.spec.hostname == 'late-0'");
  else await limitPods(simulation, random.below(2));
  const spec = {
    completions: 2,
    parallelism: 2,
    completionMode,
    activeDeadlineSeconds: 3,
    template: templateOf('web', 1, 'Never'),
  };
  await apply(JSON.stringify({ apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'late' }, spec }));
}
