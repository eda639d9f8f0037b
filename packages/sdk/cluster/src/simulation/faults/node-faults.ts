import { type Fault, interfere } from './fault.ts';
import { breakConnection, startInBackground } from './fault-effects.ts';

/** The longest absence is long enough for the cluster to mark the node as unreachable. */
const absencesMs = [3000, 20_000, 90_000];

export const nodeCrash: Fault = async ({ cluster, reserve, last }) => {
  const node = reserve(cluster.nodes);
  if (!node) return;
  node.kill();
  node.runtime.killAll();
  await last(`${node.name} has lost power`, absencesMs);
  startInBackground(node.start());
};

export const kubeletCrash: Fault = async ({ cluster, reserve, last }) => {
  const node = reserve(cluster.nodes);
  if (!node) return;
  node.kill();
  await last(`the kubelet of ${node.name} has crashed, and its containers continue`, absencesMs);
  startInBackground(node.start());
};

/** Reserves the runtime and not the node, so that a kubelet can crash during a partition. */
export const nodePartition: Fault = async (strike) => {
  const node = strike.random.pick(strike.cluster.nodes);
  if (!strike.reserve([node.runtime])) return;
  const isOneWay = strike.random.chance(0.2);
  const healed = strike.last(`${node.name} ${isOneWay ? 'gets no answers' : 'is cut off'} from the API`, absencesMs);
  const hang = (): Promise<never> => healed.then(breakConnection);
  await interfere(strike, healed, {
    affects: ({ client }) => client === node.name,
    request: (send) => (isOneWay ? send().then(hang, hang) : hang()),
    events: hang,
  });
};

export const containerCrash: Fault = async ({ cluster, random, reserve, last }) => {
  const { runtime } = random.pick(cluster.nodes);
  const container = reserve(runtime.runningContainers());
  if (!container) return;
  runtime.crash(container.id);
  await last(`container ${container.name} of pod ${container.podName} is killed`, [0]);
};
