import type { Tunnels, WireGuard } from '@trireme/ports';
import { nodes } from '@trireme/schema/resources';
import { expect, it, onTestFinished } from 'vitest';
import { nodeLinkAnnotation, type RouteMode } from '../between-nodes/node-link.ts';
import { createRouteHost } from './create-route-host.ts';
import { createWorld } from './testing/index.ts';

/** Node n1 of three in one network. n3 demands the tunnel. */
async function started(refuse?: (what: string) => boolean) {
  const world = createWorld();
  const { kernel, time } = world;
  kernel.refuse = refuse;
  const setRoutes = async (name: string, routes: RouteMode): Promise<void> => {
    const annotations = { [nodeLinkAnnotation]: JSON.stringify({ routes, networks: ['10.0.0.0/24'], mtu: 1500 }) };
    await world.api.resource(nodes).patch({ name }, { type: 'merge', body: { metadata: { annotations } } });
    await time.advance(100);
  };
  for (const n of [1, 2, 3]) {
    await world.addNode(`n${n}`, `10.244.${n}.0/24`, `10.0.0.${n}`);
    await setRoutes(`n${n}`, n === 3 ? 'vxlan' : 'auto');
  }
  const devices: Tunnels = {
    replace: async () => void kernel.scripts.push('add device'),
    remove: async () => void kernel.scripts.push('remove device'),
  };
  const options = { nodeName: 'n1', clusterCidr: '10.244.0.0/16', resyncMs: 300_000 };
  const host = createRouteHost({ ...world, routes: kernel.routes, tunnels: { devices, nft: kernel.nft } }, options);
  onTestFinished(host.stop);
  await Promise.all([host.start(), time.advance(100)]);
  const nameOf = (script: string): string => (script.includes('chain') ? 'add rules' : 'remove rules');
  const steps = () => kernel.scripts.splice(0).map((each) => (each.startsWith('table') ? nameOf(each) : each));
  const paths = () => [...kernel.routeTable.values()].map(({ via, device }) => device ?? via);
  return { kernel, time, setRoutes, steps, paths };
}

it('has a tunnel only while a node needs it, and never without its rules', async () => {
  const { setRoutes, steps, paths } = await started();
  expect(steps()).toEqual(['add rules', 'add device']);
  expect(paths()).toEqual(['10.0.0.2', 'trireme-vxlan4']);
  await setRoutes('n1', 'direct');
  expect(steps()).toEqual(['remove device', 'remove rules']);
  expect(paths()).toEqual(['10.0.0.2', '10.0.0.3']);
  await setRoutes('n1', 'off');
  expect([steps(), paths()]).toEqual([[], []]);
  await setRoutes('n1', 'auto');
  expect(steps()).toEqual(['add rules', 'add device']);
});

it('starts with the direct routes if the tunnel fails, and tries again', async () => {
  const { kernel, time, steps, paths } = await started((what) => what !== 'route 10.244.2.0/24');
  expect([steps(), paths()]).toEqual([[], ['10.0.0.2']]);
  kernel.refuse = undefined;
  await time.advance(1000);
  expect(paths()).toEqual(['10.0.0.2', 'trireme-vxlan4']);
});

it('restores lost routes and a deleted filter within 20 seconds, and changes nothing while they are there', async () => {
  const { kernel, time, steps, paths } = await started();
  steps();
  await time.advance(100_000);
  expect(steps()).toEqual([]);
  kernel.routeTable.clear();
  await time.advance(20_000);
  expect([steps(), paths()]).toEqual([['add device'], ['10.0.0.2', 'trireme-vxlan4']]);
  kernel.flush();
  await time.advance(20_000);
  expect(steps()).toEqual(['add rules', 'add device']);
});

it('restores rules that another program changed', async () => {
  const { kernel, time, steps } = await started();
  steps();
  kernel.meddle();
  await time.advance(300_000);
  expect(steps()).toEqual(['add rules', 'add device']);
});

it('guards the links from its start, whatever the Node says, and cleans up when it no longer encrypts', async () => {
  const world = createWorld();
  const { kernel, time } = world;
  await world.addNode('n1', '10.244.1.0/24', '10.0.0.1');
  const devices: WireGuard = {
    replace: async () => undefined,
    remove: async () => void kernel.scripts.push('remove device'),
  };
  const run = async (encryptedCidr?: string): Promise<readonly string[]> => {
    const deps = { ...world, routes: kernel.routes, wireGuard: { devices, nft: kernel.nft, encryptedCidr } };
    const host = createRouteHost(deps, { nodeName: 'n1', clusterCidr: '10.244.0.0/16', resyncMs: 300_000 });
    await Promise.all([host.start(), time.advance(100)]);
    await host.stop();
    return kernel.scripts.splice(0);
  };
  expect(await run()).toEqual([]);
  expect(await run('10.244.1.0/24')).toEqual([expect.stringContaining('ip daddr 10.244.0.0/16 drop')]);
  expect(await run()).toEqual(['remove device', expect.stringContaining('delete table ip trireme-wireguard')]);
});
