import { getOwn } from '@trireme/base';
import { type ApiCall, isWrite } from '../api-links.ts';
import { operatorName } from '../operator-process.ts';
import { type Fault, interfere, killAfterRequest, type Strike } from './fault.ts';
import { annotateTarget, breakConnection, expiredEvent } from './fault-effects.ts';

/** Picks the clients that a fault affects. With an operator, that is mostly the operator. */
function pickClients({ random, operator }: Strike): { name: string; affects(call: ApiCall): boolean } {
  const others = ['controllers', 'controllers', 'scheduler', 'node', ''];
  const part = operator && random.chance(0.8) ? operatorName : random.pick(others);
  const name = getOwn({ '': 'all clients', node: 'the kubelets' }, part) ?? `the ${part}`;
  return { name, affects: ({ client }) => client.includes(part) };
}

/** A busy watch stands still while the others continue, so the caches of its client disagree. */
export const staleWatches: Fault = async (strike) => {
  const { affects } = pickClients(strike);
  let resumed: Promise<void> | undefined;
  await interfere(strike, strike.cluster.sleep(3000), {
    affects: (call) => !resumed && call.verb === 'watch' && affects(call),
    async events(chunk, { client, resource }) {
      if (resumed || strike.random.chance(0.7)) return chunk;
      resumed = strike.last(`${client} sees no more changes of ${resource}`, [3000, 8000, 8000, 60_000]);
      await resumed;
      return chunk;
    },
  });
  // An event that waits in another fault can still arrive here.
  resumed ??= Promise.resolve();
  await resumed;
};

/** The client must list again, and never sees the changes in between. */
export const expiredWatches: Fault = async (strike) => {
  const { name, affects } = pickClients(strike);
  const expired = expiredEvent('json');
  await interfere(strike, strike.last(`watches of ${name} end with 410 Gone`, [500, 3000]), {
    affects: (call) => call.verb === 'watch' && affects(call),
    events: async (chunk) => (strike.random.chance(0.3) ? expired : chunk),
  });
};

/** Another client changes an object just before a write to it arrives. */
export const conflicts: Fault = async (strike) => {
  const { cluster, random } = strike;
  const { name, affects } = pickClients(strike);
  // Limit the conflicts: each annotation makes controllers write again, which would cause the next one.
  let left = 10;
  await interfere(strike, strike.last(`another client annotates objects just before ${name} can write them`), {
    affects: (call) => ['update', 'patch'].includes(call.verb) && call.resource !== 'leases' && affects(call),
    async request(send, call) {
      if (random.chance(0.6) || left-- <= 0) return await send();
      return await annotateTarget(cluster.transport, call, cluster.time.monotonic().toFixed()).then(send, send);
    },
  });
};

export const lostRequests: Fault = async (strike) => {
  const { name, affects } = pickClients(strike);
  await interfere(strike, strike.last(`some requests of ${name} are lost`), {
    affects,
    request: async (send) => (strike.random.chance(0.3) ? breakConnection() : await send()),
  });
};

export const lostAnswers: Fault = async (strike) => {
  const { name, affects } = pickClients(strike);
  await interfere(strike, strike.last(`some writes of ${name} take effect, but their answers are lost`), {
    affects: (call) => isWrite(call) && affects(call),
    request: (send) => (strike.random.chance(0.3) ? send().then(breakConnection) : send()),
  });
};

export const slowRequests: Fault = async (strike) => {
  const { cluster, random } = strike;
  const { name, affects } = pickClients(strike);
  const delay = (): Promise<void> => cluster.sleep(random.chance(0.3) ? random.below(2000) : 0);
  await interfere(strike, strike.last(`some requests of ${name} and their answers take up to 2 s`), {
    affects,
    request: (send) => delay().then(send).finally(delay),
  });
};

export const operatorCrash: Fault = async (strike) => {
  const operator = strike.operator && strike.reserve([strike.operator]);
  if (!operator) return;
  await killAfterRequest(strike, (call) => call.client === operatorName && isWrite(call), operator.kill);
  await strike.last('the operator has crashed', [500, 5000]);
  operator.restart();
};
