import { StatusError } from '@trireme/api-machinery';
import { exitAfter, type ImageBehaviour, type Simulation } from '@trireme/cluster/node';
import { type ApiObject, pods, type ResourceRef } from '@trireme/cluster/resources';

export const images: Readonly<Record<string, ImageBehaviour>> = {
  // Runs for its whole grace period, so a successor that starts early meets it.
  database: { ignoresTerm: true },
  task: { program: exitAfter(1500, 0) },
};

/** The pods have the label `app`, and leave a lost node after two seconds. */
export function templateOf(app: string, version = 1, restartPolicy = 'Always') {
  const tolerations = [{ operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 2 }];
  const containers = [{ name: 'main', image: `${app}:${version}` }];
  const spec = {
    containers,
    restartPolicy,
    tolerations,
    terminationGracePeriodSeconds: 2,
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
export function stepsOf({ client, random, state }: Simulation, ref: ResourceRef<ApiObject>, name: string) {
  const namespace = 'default';
  const change = (spec: object) =>
    client.resource(ref).patch({ name, namespace }, { type: 'merge', body: { spec: { ...spec } } });
  return {
    change,
    roll: () => change({ template: templateOf(name, 2 + random.below(3)) }),
    scale: () => change({ replicas: 1 + random.below(3) }),
    async deletePod() {
      const own = state.list(pods, namespace);
      if (own.length > 0) await client.resource(pods).delete(random.pick(own).metadata).catch(expecting(404));
    },
  };
}

/** Ignores refusals with these HTTP codes. */
export function expecting(...codes: readonly number[]): (error: unknown) => void {
  return (error) => {
    if (!(error instanceof StatusError && codes.includes(error.status.code ?? 0))) throw error;
  };
}
