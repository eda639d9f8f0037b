import { StatusError } from '@trireme/api-machinery';
import { exitAfter, type ImageBehaviour, type Simulation } from '@trireme/cluster/node';
import { type ApiObject, type appsv1, type corev1, pods, type ResourceRef } from '@trireme/cluster/resources';
import { isPodReady } from '@trireme/rules/pods';

export const images: Readonly<Record<string, ImageBehaviour>> = {
  // Runs for its whole grace period, so a successor that starts early meets it.
  database: { ignoresTerm: true },
  task: { program: exitAfter(1500, 0) },
};

/** Users delete pods with another grace period than the template's, so that checks can tell them from controllers. */
export const gracePeriodsSeconds = { template: 2, user: 3 } as const;

/** No pod with this gate ever becomes ready. */
export const closedGates = [{ conditionType: 'example.com/never' }];

export function isBroken({ spec }: corev1.Pod): boolean {
  return (spec.readinessGates ?? []).length > 0;
}

/** The pods have the label `app`, and leave a lost node after two seconds. */
export function templateOf(app: string, version = 1, restartPolicy = 'Always') {
  const tolerations = [{ operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 2 }];
  const containers = [{ name: 'main', image: `${app}:${version}` }];
  const spec = {
    containers,
    restartPolicy,
    tolerations,
    terminationGracePeriodSeconds: gracePeriodsSeconds.template,
    automountServiceAccountToken: false,
  };
  return { metadata: { labels: { app } }, spec };
}

/** An object of the group apps, whose pods have its name as their label and image. */
export function appOf(kind: string, name: string, spec: object, metadata: object = {}): string {
  const own = { selector: { matchLabels: { app: name } }, template: templateOf(name) };
  return JSON.stringify({ apiVersion: 'apps/v1', kind, metadata: { name, ...metadata }, spec: { ...own, ...spec } });
}

export type Step = () => Promise<unknown>;

/** Takes random steps, without waiting for the effects of earlier ones. */
export async function takeSteps({ random, sleep }: Simulation, count: number, steps: readonly Step[]): Promise<void> {
  for (let i = 0; i < count; i++) {
    await sleep(random.below(random.pick([500, 5000, 5000])));
    await random.pick(steps)();
  }
}

/** The usual changes of a workload. */
export function stepsOf(simulation: Simulation, ref: ResourceRef<ApiObject>, name: string) {
  const { client, random, state } = simulation;
  const namespace = 'default';
  const change = (spec: object) =>
    client.resource(ref).patch({ name, namespace }, { type: 'merge', body: { spec: { ...spec } } });
  const rollTo = (version: number, readinessGates: object | null = null) => {
    const { metadata, spec } = templateOf(name, version);
    return change({ template: { metadata, spec: { ...spec, readinessGates } } });
  };
  const remove = ({ metadata: { name: podName, uid } }: corev1.Pod) =>
    client
      .resource(pods)
      .delete({ name: podName, namespace }, { uid, gracePeriodSeconds: gracePeriodsSeconds.user })
      .catch(expecting(404, 409));
  const observed = () =>
    until(simulation, () => {
      const { metadata, status } = state.get(ref, name) as appsv1.StatefulSet;
      return status?.observedGeneration === metadata.generation;
    });
  let breakages = 0;
  return {
    change,
    rollTo,
    observed,
    roll: () => rollTo(2 + random.below(3)),
    /** Each broken template is a new one, as with attempts at a fix. */
    rollBroken: () => rollTo(100 + breakages++, closedGates),
    /** Returns to a working template. An ordered StatefulSet waits for its broken pods for ever, so its user deletes them. */
    async repair() {
      await rollTo(5);
      await observed();
      if ((state.get(ref, name) as appsv1.StatefulSet).spec.podManagementPolicy !== 'OrderedReady') return;
      const removeBroken = () => Promise.all(state.list(pods, namespace).filter(isBroken).map(remove));
      // A request that was sent long ago can still create a broken pod.
      while (state.list(pods, namespace).some((pod) => isBroken(pod) || !isPodReady(pod))) {
        await removeBroken();
        await simulation.sleep(2000);
      }
    },
    scale: () => change({ replicas: 1 + random.below(3) }),
    async deletePod() {
      const own = state.list(pods, namespace);
      if (own.length > 0) await remove(random.pick(own));
    },
  };
}

export async function until({ sleep }: Simulation, holds: () => unknown): Promise<void> {
  while (!holds()) await sleep(500);
}

/** Lets a quota refuse more than `count` pods. */
export function limitPods({ apply }: Simulation, count: number): Promise<unknown> {
  return apply(
    `{ apiVersion: v1, kind: ResourceQuota, metadata: { name: pods }, spec: { hard: { pods: "${count}" } } }`,
  );
}

/** Lets an admission policy deny the creation of the pods for which the CEL expression holds. */
export function denyPods({ apply }: Simulation, expression: string): Promise<unknown> {
  return apply(`
    apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicy
    metadata: { name: pods }
    spec:
      matchConstraints: { resourceRules: [{ apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods] }] }
      validations: [{ expression: "!(${expression})" }]
  `).then(() =>
    apply(`
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicyBinding
      metadata: { name: pods }
      spec: { policyName: pods, validationActions: [Deny] }
    `),
  );
}

/** Ignores refusals with these HTTP codes. */
export function expecting(...codes: readonly number[]): (error: unknown) => void {
  return (error) => {
    if (!(error instanceof StatusError && codes.includes(error.status.code ?? 0))) throw error;
  };
}
