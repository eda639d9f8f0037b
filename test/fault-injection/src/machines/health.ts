import type { Machine } from '@trireme/machines';
import { eventually, hangMs } from '@trireme/programs';
import type { DaemonSet } from '@trireme/schema/types/apps/v1';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import { judgeWrites } from './judge.ts';
import { configMapsPath, type Target } from './load.ts';
import type { Stage } from './stage.ts';
import { probePath } from './workloads.ts';

/** Resolves when three members vote and write, three nodes are Ready and have started a new pod, and the database writes through each. */
export async function untilHealed({ machines, client, load }: Stage): Promise<void> {
  const first = machines[0] as Machine;
  const endMs = performance.now() + hangMs;
  const until = <T>(what: string, check: () => Promise<T>) =>
    eventually(what, async () => (await check()) ?? true, endMs - performance.now());
  for (const each of machines) await until(`the API writes through ${each.name}`, () => load.write('api', each));
  for (const each of machines)
    await until(`the command on ${each.name} lists three voters`, async () => {
      const list = await each.type('trireme member list');
      const rows = list.trim().split('\n').slice(1);
      const votes = ({ address }: Machine) => rows.some((row) => row.includes(`${address}:`) && row.includes('voter'));
      if (rows.length !== machines.length || !machines.every(votes)) throw new Error(list);
    });
  await until('three nodes are Ready', async () => {
    const { items } = await client.require<{ items: Node[] }>(first, 'GET', '/api/v1/nodes');
    const unready = machines.filter((machine) => !items.some((node) => isReadyAt(node, machine)));
    if (unready.length > 0) throw new Error(`not ${unready.map(({ name }) => name).join(', ')}`);
  });
  const change = { spec: { template: { metadata: { annotations: { round: String(endMs) } } } } };
  await until('the probe changes', () => client.require(first, 'PATCH', probePath, change));
  await until('each node starts a new pod', async () => {
    const { metadata, status } = await client.require<DaemonSet>(first, 'GET', probePath);
    const counts = [status?.updatedNumberScheduled, status?.numberReady];
    if (status?.observedGeneration !== metadata.generation || counts.some((count) => count !== machines.length))
      throw new Error(JSON.stringify(status));
  });
  await until('the old pods are gone', async () => {
    const { items } = await client.require<{ items: Pod[] }>(first, 'GET', '/api/v1/pods');
    const left = items.filter(({ metadata }) => metadata.deletionTimestamp);
    if (left.length > 0)
      throw new Error(left.map(({ metadata, spec }) => `${metadata.name} on ${spec.nodeName}`).join(', '));
  });
  for (const each of machines)
    await until(`the database writes through ${each.name}`, () => load.write('database', each));
}

function isReadyAt({ metadata, status }: Node, machine: Machine): boolean | undefined {
  return (
    metadata.name === machine.name &&
    status?.addresses?.some(({ address }) => address === machine.address) &&
    status.conditions?.some((condition) => condition.type === 'Ready' && condition.status === 'True')
  );
}

/** Looks for each write that was acknowledged so far, on each server and in the database. Returns the problems. */
export async function findLostWrites({ machines, client, load }: Stage): Promise<readonly string[]> {
  const acknowledged = (target: Target): readonly string[] =>
    load.history.writes.filter((write) => write.target === target && !write.error).map(({ name }) => name);
  const [objects, rows] = [acknowledged('api'), acknowledged('database')];
  const problems: string[] = [];
  for (const machine of machines) {
    const { items } = await eventually(`${machine.name} lists the objects`, async () => {
      await load.readRegisters(machine);
      return client.require<{ items: { metadata: { name: string } }[] }>(machine, 'GET', configMapsPath);
    });
    problems.push(
      ...judgeWrites(
        `the API of ${machine.name}`,
        objects,
        items.map(({ metadata }) => metadata.name),
      ),
    );
  }
  const stored = await eventually('the database returns its rows', async () => {
    const { status, body } = await client.database(machines[0] as Machine, '/rows');
    return status === 200 ? body.split('\n') : undefined;
  });
  return [...problems, ...judgeWrites('the database', rows, stored)];
}
