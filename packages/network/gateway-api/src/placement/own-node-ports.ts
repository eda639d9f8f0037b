import { fnv32a } from '@trireme/api-machinery';
import { utf8 } from '@trireme/base';

/** Below the node ports of Services, and below the ports that the kernel gives to clients. */
const firstPort = 28_000;
const portCount = 2000;

/**
 * Gives out ports of the nodes' addresses to listeners that cannot have `nodePortOf`. A port follows from its name, so it rarely changes when
 * other Gateways come and go. Returns undefined when all are taken.
 */
export function createNodePortAllocator(reserved: Iterable<number>): (name: string) => number | undefined {
  const taken = new Set(reserved);
  return (name) => {
    const start = fnv32a(utf8(name));
    for (let step = 0; step < portCount; step++) {
      const port = firstPort + ((start + step) % portCount);
      if (taken.has(port)) continue;
      taken.add(port);
      return port;
    }
    return undefined;
  };
}
