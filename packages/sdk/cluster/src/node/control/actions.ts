import { StatusError, statusErrors, timeText } from '@trireme/api-machinery';
import type { JsonObject } from '@trireme/base';
import { exitAfter, logLines, type SimulatedRuntime } from '@trireme/simulated-runtime';
import type { Cluster } from '../../compose-cluster.ts';
import { startInBackground } from '../../simulation/faults/fault-effects.ts';
import { requestFaultNames } from '../../simulation/faults/request-faults.ts';
import type { FaultSwitch } from './fault-switch.ts';
import {
  type Fields,
  integerIn,
  listOf,
  numberIn,
  oneOf,
  optional,
  readFields,
  text,
  type Values,
} from './read-fields.ts';

export interface Controlled {
  readonly cluster: Cluster<SimulatedRuntime>;
  readonly faults: FaultSwitch;
  skip(ms: number): Promise<void>;
}

/** Returns further fields of the answer. Throws a StatusError. */
type Action = (controlled: Controlled, body: JsonObject) => Promise<object | undefined>;

function action<F extends Fields>(
  fields: F,
  perform: (controlled: Controlled, values: Values<F>) => Promise<object | undefined>,
): Action {
  return async (controlled, body) => await perform(controlled, readFields(fields, body));
}

/** An action on the node or member with the given name. */
function actionOn<K extends 'nodes' | 'members'>(
  kind: K,
  perform: (target: Cluster<SimulatedRuntime>[K][number]) => unknown,
): Action {
  return action({ name: text }, async ({ cluster }, { name }) => {
    const names = cluster[kind].map((each) => each.name);
    const target = cluster[kind][names.indexOf(name)];
    if (!target) throw notFound(`"${name}" is none of the ${kind}: ${names.join(', ') || 'the cluster has none'}.`);
    await perform(target);
  });
}

const podFields = { name: text, namespace: optional(text), container: optional(text) };
const exitCode = optional(integerIn(0, 255));
const daySeconds = 86_400;

const crashPod = action({ ...podFields, exitCode }, async ({ cluster }, values) => {
  const { name, namespace = 'default', container } = values;
  const found = cluster.nodes.flatMap(({ runtime }) =>
    runtime
      .runningContainers()
      .filter((each) => each.podName === name && each.podNamespace === namespace)
      .filter((each) => each.name === (container ?? each.name))
      .map(({ id }) => ({ runtime, id })),
  );
  if (found.length === 0)
    throw notFound(`no container${container ? ` "${container}"` : ''} of pod ${namespace}/${name} runs now.`);
  for (const { runtime, id } of found)
    runtime.crash(id, values.exitCode, values.exitCode === 0 ? 'Completed' : 'Error');
});

const setProbes = action(
  { ...podFields, outcome: optional(oneOf(['success', 'failure', 'timeout'])) },
  async ({ cluster }, { name, namespace = 'default', container, outcome }) => {
    for (const { runtime } of cluster.nodes) runtime.steerProbes({ namespace, pod: name, container }, outcome);
  },
);

const setImage = action(
  {
    image: text,
    pullError: optional(text),
    exitCode,
    exitAfterSeconds: optional(numberIn(0, daySeconds)),
    logs: optional(listOf(text)),
  },
  async ({ cluster }, { image, pullError, exitCode, exitAfterSeconds, logs = [] }) => {
    const exits = exitCode !== undefined || exitAfterSeconds !== undefined;
    const program = [...logLines(...logs), ...(exits ? exitAfter((exitAfterSeconds ?? 0) * 1000, exitCode ?? 0) : [])];
    for (const { runtime } of cluster.nodes) {
      runtime.registerImage(image, {
        ...(program.length > 0 && { program, ignoreCommand: true }),
        pullError: pullError === undefined ? undefined : { code: 'failed', message: pullError },
      });
      // A node that has the image would not pull it.
      if (pullError !== undefined) await runtime.removeImage(image);
    }
  },
);

const advanceClock = action({ seconds: numberIn(0, daySeconds) }, async ({ cluster, skip }, { seconds }) => {
  await skip(Math.round(seconds * 1000));
  return { now: timeText(cluster.time.now()) };
});

const setFaults = action(
  {
    faults: listOf(oneOf(requestFaultNames.filter((name) => name !== 'operator-crash'))),
    seed: optional(integerIn(0, 2 ** 32)),
    probability: optional(numberIn(0, 1)),
    count: optional(integerIn(1, 100_000)),
    delaySeconds: optional(numberIn(0, 3600)),
    verbs: optional(listOf(oneOf(['get', 'list', 'watch', 'create', 'update', 'patch', 'delete', 'deletecollection']))),
    resources: optional(listOf(text)),
    userAgent: optional(text),
  },
  async ({ faults }, { seed = 1, probability = 1, count = 100_000, delaySeconds = 2, ...others }) => ({
    caused: faults.set({ ...others, seed, probability, count, delayMs: delaySeconds * 1000 }),
  }),
);

export const actions: ReadonlyMap<string, Action> = new Map(
  Object.entries({
    'crash-pod': crashPod,
    'set-probes': setProbes,
    'set-image': setImage,
    'kill-node': actionOn('nodes', (node) => {
      node.kill();
      node.runtime.killAll();
    }),
    'start-node': actionOn('nodes', (node) => node.start()),
    'kill-member': actionOn('members', (member) => member.kill()),
    'start-member': actionOn('members', async (member) => {
      // Without a quorum, it serves only after further members have started.
      if (!member.running) startInBackground(member.restart());
    }),
    'advance-clock': advanceClock,
    'set-faults': setFaults,
  }),
);

export function notFound(message: string): StatusError {
  return new StatusError({ ...statusErrors.unknownResource().status, message });
}
