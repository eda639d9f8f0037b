import { canRunContainers, eventually, waitLimit } from '@trireme/programs';
import { describe, expect, it } from 'vitest';
import { createMachines, type Machine } from './machines.ts';

const clusterName = 'e2e-closed';
const webAddress = '203.0.113.80';
// Without this variable, which would close egress of the node by itself.
const trireme = 'env -u TRIREME_EGRESS ./trireme';

describe.skipIf(!canRunContainers('tests on several machines'))('a cluster that was made with --egress off', () => {
  it('closes egress of pods and image pulls on a node that joins it', async () => {
    const all = await createMachines(clusterName, 'internet', 'server-1', 'node-1');
    const [outside, server, node] = all as [Machine, Machine, Machine];
    await outside.type(`ip address add ${webAddress}/32 dev lo`);
    outside.start(`${process.execPath} test/machines/src/internet.ts ${outside.address} web.example ${webAddress} web`);
    for (const machine of [server, node]) await machine.type(`ip route add default via ${outside.address}`);

    server.start(`${trireme} server --cluster-name ${clusterName} --egress off`);
    const lines = await eventually('the member has its tokens', () => server.type('./trireme token'));
    const agentLine = lines.split('\n').find((line) => line.includes(' agent ')) ?? '';
    node.start(agentLine.replace('./trireme', trireme));
    const kubectl = (words: string): Promise<string> => server.type(`./trireme kubectl ${words}`);
    await eventually('the node is Ready', async () => (/ Ready /.test(await kubectl('get nodes')) ? true : undefined));
    await kubectl('run pod --image=busybox:1.36 -- sleep 3600');
    await kubectl('run other --image=registry.example/other:1');
    await kubectl(`wait pod/pod --for=condition=Ready ${waitLimit}`);

    const page = `busybox wget -q -O - http://${webAddress}/`;
    expect(await node.type(page)).toBe(`seen from outside: ${node.address}\n`);
    const exec = (words: string) => server.run(`./trireme kubectl exec pod -- timeout 5 ${words}`);
    expect((await exec(`wget -q -O - http://${webAddress}/`)).code).not.toBe(0);
    expect((await exec('nslookup web.example')).code).not.toBe(0);
    expect(await exec('nslookup kubernetes.default.svc.cluster.local')).toMatchObject({ code: 0 });
    expect(await exec(`nc -w 2 ${server.address} 6443`)).toMatchObject({ code: 0 });
    await eventually('the pull fails', async () =>
      (await kubectl('get events --field-selector involvedObject.name=other')).includes('127.0.0.1:9')
        ? true
        : undefined,
    );
    expect(outside.log()).not.toContain('query from');
  });
});
