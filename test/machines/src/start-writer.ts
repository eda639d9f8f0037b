import { copyFileSync, readFileSync } from 'node:fs';
import { expect } from 'vitest';
import type { Machine } from './machine.ts';

/** The administrator's kubeconfig on the laptop. */
export const laptopKubeconfig = '/var/lib/kubeconfig';

/** Lets the laptop write to the first three machines all the time. The result checks that each acknowledged write is stored. */
export function startWriter(laptop: Machine, server: Machine): () => Promise<void> {
  copyFileSync(server.path('/var/lib/trireme/server/admin.kubeconfig'), laptop.path(laptopKubeconfig));
  laptop.start(
    `node ${import.meta.dirname}/steady-writer.ts ${laptopKubeconfig} /var/lib/written 10.0.0.1 10.0.0.2 10.0.0.3`,
  );
  return async () => {
    const written = readFileSync(laptop.path('/var/lib/written'), 'utf8').trim().split('\n');
    const stored = new Set((await server.type('./trireme kubectl get configmaps -o name')).split('\n'));
    expect(written.length).toBeGreaterThan(20);
    expect(written.filter((name) => !stored.has(`configmap/${name}`))).toEqual([]);
  };
}
