import type { SimulatedWorld } from './worlds.ts';

/** Longer than the elections after a fault take, also those for the Leases of scheduler and controllers. */
const calmAfterMs = 30_000;

/**
 * Slows the store's heartbeats and the renewals of leaders while no member starts or ends and the network stays as it is. They would take most of the time
 * of a long wait. Each such event restores their usual rate first, so a failover takes as long as ever.
 */
export function withCalm(world: SimulatedWorld): SimulatedWorld {
  const { time, network } = world;
  const listeners = new Set<() => void>();
  let disturbedMs = time.monotonic();
  const isCalm = (): boolean => time.monotonic() - disturbedMs > calmAfterMs;
  const disturbing =
    <Args extends readonly unknown[], Result>(act: (...args: Args) => Result) =>
    (...args: Args): Result => {
      if (isCalm()) for (const listener of listeners) listener();
      disturbedMs = time.monotonic();
      return act(...args);
    };
  return {
    ...world,
    network: {
      connect: disturbing(network.connect),
      partition: disturbing(network.partition),
      block: disturbing(network.block),
      unblock: disturbing(network.unblock),
      heal: disturbing(network.heal),
      hangUp: disturbing(network.hangUp),
      get delivered() {
        return network.delivered;
      },
    },
    machine(id) {
      const machine = world.machine(id);
      const own: (() => void)[] = [];
      const onEnd = (listener: () => void): (() => void) => {
        own.push(listener);
        listeners.add(listener);
        return () => void listeners.delete(listener);
      };
      return {
        attach: disturbing((isAlive) => ({ ...machine.attach(isAlive), calm: { isCalm, onEnd } })),
        crash: disturbing(() => {
          for (const listener of own.splice(0)) listeners.delete(listener);
          machine.crash();
        }),
      };
    },
  };
}
