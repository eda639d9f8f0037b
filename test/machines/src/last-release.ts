import { canRunContainers, eventually, hasCommit, releasedProgram, waitLimit } from '@trireme/programs';
import { expect } from 'vitest';
import { lastReleaseCommit as commit } from './copy-program.ts';
import { createSystemdMachines, type Machine } from './machines.ts';
import { startWriter } from './start-writer.ts';

export const lastVersion = /^0\.3\.0\+/;

export function canRunLastRelease(): boolean {
  if (hasCommit(commit)) return canRunContainers('the upgrade from the last release');
  console.warn(`The upgrade from the last release is skipped: this clone lacks ${commit}. Run git fetch --unshallow`);
  return false;
}

/** The command of the last release. */
export function lastProgram(): string {
  const directory = releasedProgram(commit);
  return `env TRIREME_ROOT=${directory} node ${directory}/dist/trireme.mjs`;
}

/** Three machines that the last release has set up, with a Secret and a running pod, and a laptop that writes all the time. */
export async function startLastRelease(clusterName: string) {
  const old = lastProgram();
  const machines = await createSystemdMachines(clusterName, 'm1', 'm2', 'm3', 'laptop');
  const [m1, m2, m3, laptop] = machines as [Machine, Machine, Machine, Machine];
  const [token] = /trireme\.server\.\S+/.exec(await m1.type(`${old} setup --cluster-name ${clusterName}`)) ?? [];
  for (const each of [m2, m3]) await each.type(`echo ${token} | ${old} setup --join 10.0.0.1:6443 --token-file -`);
  const kubectl = (line: string) => m1.type(`trireme kubectl ${line}`);
  await kubectl('create secret generic precious --from-literal=answer=42');
  await kubectl('run steady --image=trireme.local/busybox -- sleep 3600');
  await kubectl(`wait pod/steady --for=condition=Ready ${waitLimit}`);
  const container = () => kubectl('get pod steady -o jsonpath={.status.containerStatuses[0].containerID}');
  const firstContainer = await container();
  const expectNoLostWrite = startWriter(laptop, m1);
  return {
    m1,
    /** The versions of all members and nodes, once they are ready. */
    versions: (): Promise<readonly string[]> =>
      eventually('all members and nodes are ready', async () => {
        const { members, nodes } = JSON.parse(await m2.type('trireme status -o json'));
        const ready = [...members, ...nodes].filter((part) => part.ready || part.state === 'ready');
        return ready.length === 6 ? [...new Set<string>(ready.map((part) => part.version))] : undefined;
      }),
    async expectNothingLost(): Promise<void> {
      await expectNoLostWrite();
      expect(await kubectl('get secret precious -o jsonpath={.data.answer}')).toBe(btoa('42'));
      expect(await m3.type('trireme history pod/steady')).toContain('created');
      expect(await kubectl('exec steady -- hostname')).toBe('steady\n');
      expect(await container()).toBe(firstContainer);
    },
  };
}
