import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { canRunContainers, eventually, waitLimit } from '@trireme/programs';
import { describe, expect, it } from 'vitest';
import { createMachines, type Machine } from './machines.ts';

const clusterName = 'e2e-by-hand';

const kubectl = (machine: Machine, words: string): Promise<string> => machine.type(`./trireme kubectl ${words}`);

/** The API addresses in the machine's node.json. */
function endpointsOf({ disk, name }: Machine): readonly string[] {
  const file = join(disk, 'trireme/agent/nodes', name, 'node.json');
  return (JSON.parse(readFileSync(file, 'utf8')) as { endpoints: readonly string[] }).endpoints;
}

describe.skipIf(!canRunContainers('tests on several machines'))(
  'three servers and two nodes that were joined by hand',
  () => {
    it('keep working when the member that all others joined through dies', async () => {
      const all = await createMachines(clusterName, 'server-1', 'server-2', 'server-3', 'node-1', 'node-2');
      const [first, second, third, ...nodes] = all as [Machine, Machine, Machine, Machine, Machine];

      first.start(`./trireme server --cluster-name ${clusterName}`);
      const lines = await eventually('the first member has its tokens', () => first.type('./trireme token'));
      const [serverLine = '', agentLine = ''] = lines.trim().split('\n');
      for (const machine of [second, third]) machine.start(serverLine);
      for (const machine of nodes) machine.start(agentLine);
      // No machine knew all members when it joined.
      const members = all.slice(0, 3).map(({ address }) => `https://${address}:6443`);
      await eventually('the nodes know all members', async () =>
        nodes.every((node) => members.every((url) => endpointsOf(node).includes(url))) ? true : undefined,
      );
      await kubectl(second, 'apply -f examples/hello.yaml');
      await kubectl(second, `rollout status deployment/hello ${waitLimit}`);

      const table = JSON.parse(readFileSync(join(first.disk, 'trireme/server/run/server.json'), 'utf8'));
      const killedMs = Date.now();
      await first.type(`kill -9 ${(table as { supervisor: { pid: number } }).supervisor.pid}`);
      await kubectl(second, 'scale deployment/hello --replicas=6');
      await kubectl(second, `rollout status deployment/hello ${waitLimit}`);
      const hello = await kubectl(second, 'get pods -o wide');
      for (const { name } of nodes) expect(hello).toMatch(new RegExp(`Running +0 +\\d+s +\\S+ +${name}`));
      for (const { name } of nodes) {
        await eventually(`${name} says that it lives`, async () => {
          const renewed = await kubectl(third, `get lease -n kube-node-lease ${name} -o jsonpath={.spec.renewTime}`);
          return Date.parse(renewed) > killedMs ? true : undefined;
        });
      }
      // Through one node to pods on both nodes, over routes that the nodes add.
      const port = await kubectl(third, 'get service hello -o jsonpath={.spec.ports[0].nodePort}');
      const pages: string[] = [];
      for (let i = 0; i < 20; i++)
        pages.push(await third.type(`busybox wget -q -O - http://${nodes[0]?.address}:${port}/`));
      expect(new Set(pages.join('').match(/on node-\d/g))).toEqual(new Set(['on node-1', 'on node-2']));
      expect((await kubectl(third, 'get nodes')).match(/ Ready /g)).toHaveLength(2);
    });
  },
);
