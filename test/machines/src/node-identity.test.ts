import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { canRunContainers, eventually, waitLimit } from '@trireme/programs';
import { describe, expect, it } from 'vitest';
import { createMachines, type Machine } from './machines.ts';

const clusterName = 'e2e-identity';

const manifest = `
apiVersion: v1
kind: Secret
metadata: { name: note }
stringData: { text: for-pods-only }
---
apiVersion: v1
kind: Pod
metadata: { name: reader }
spec:
  containers:
    - name: reader
      image: busybox:1.36
      command: [sh, -c, 'cat /note/text && echo && wc -c < /var/run/secrets/kubernetes.io/serviceaccount/token && sleep 3600']
      volumeMounts: [{ name: note, mountPath: /note }]
  volumes: [{ name: note, secret: { secretName: note } }]
`;

const keeper = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } }
---
apiVersion: v1
kind: Pod
metadata: { name: keeper }
spec:
  terminationGracePeriodSeconds: 0
  containers:
    - name: keeper
      image: busybox:1.36
      command: [sleep, '7777']
      volumeMounts: [{ name: data, mountPath: /data }]
  volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
`;

const kubectl = (machine: Machine, words: string): Promise<string> => machine.type(`./trireme kubectl ${words}`);

describe.skipIf(!canRunContainers('tests on several machines'))('a node of real containers', () => {
  it('runs pods with its own credentials, keeps its name until the Node is deleted, and comes back after its removal', async () => {
    const all = await createMachines(clusterName, 'server-1', 'node-1', 'newcomer');
    const [server, node, newcomer] = all as [Machine, Machine, Machine];

    server.start(`./trireme server --cluster-name ${clusterName}`);
    const lines = await eventually('the server has its tokens', () => server.type('./trireme token'));
    const agentLine = lines.trim().split('\n')[1] ?? '';
    node.start(agentLine);
    await eventually('the node is known', () => kubectl(server, 'get node node-1'));
    await kubectl(server, `wait --for=condition=Ready node/node-1 ${waitLimit}`);

    // The kubelet reads the Secret and requests the token with the node's credentials.
    writeFileSync(join(server.disk, 'reader.yaml'), manifest);
    await kubectl(server, 'apply -f /var/lib/reader.yaml');
    await kubectl(server, `wait --for=condition=Ready pod/reader ${waitLimit}`);
    expect(await kubectl(server, 'logs reader')).toMatch(/^for-pods-only\n\d{3,}\n$/);
    expect(await kubectl(server, 'exec reader -- cat /note/text')).toBe('for-pods-only');

    // Another machine cannot take the name of a running node.
    const taking = `${agentLine} --node-name node-1`;
    const refused = await newcomer.run(taking);
    expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining('belongs to another machine')]);
    const uid = await kubectl(server, 'get node node-1 -o jsonpath={.metadata.uid}');

    // After an administrator deletes the Node, it can.
    const table = readFileSync(join(node.disk, 'trireme/agent/nodes/node-1/run/agent.json'), 'utf8');
    await node.type(`kill -9 ${(JSON.parse(table) as { supervisor: { pid: number } }).supervisor.pid}`);
    await kubectl(server, 'delete node node-1');
    newcomer.start(taking);
    const isNew = async (): Promise<boolean | undefined> =>
      (await kubectl(server, 'get node node-1 -o jsonpath={.metadata.uid}')) !== uid ? true : undefined;
    await eventually('the newcomer has the name', isNew);
    await kubectl(server, `wait --for=condition=Ready node/node-1 ${waitLimit}`);
    expect(await kubectl(server, 'get node node-1 -o wide')).toContain(newcomer.address);

    writeFileSync(join(server.disk, 'keeper.yaml'), keeper);
    const startKeeper = async (): Promise<void> => {
      await kubectl(server, 'apply -f /var/lib/keeper.yaml');
      await kubectl(server, `wait --for=condition=Ready pod/keeper ${waitLimit}`);
    };
    await startKeeper();
    await kubectl(server, 'exec keeper -- touch /data/kept');

    // A removed machine cannot use its certificates any more, so its kubelet does not create the Node again.
    await server.type('./trireme node remove node-1');
    await eventually('the agent of the removed machine ends', async () =>
      (await newcomer.type('ss -Hltn sport = :10250')) === '' ? true : undefined,
    );
    expect(newcomer.log()).toContain('this agent must stop error="this machine was removed from the cluster');
    expect(await kubectl(server, 'get nodes -o name')).toBe('');
    await kubectl(server, 'delete pod keeper --force --ignore-not-found');

    // Only a new token adds it again. It keeps its volumes and its containerd, and its new proxy gets the ports of the old one.
    await eventually('the agent refuses its old token', async () =>
      (await newcomer.run(taking)).stderr.includes('print a new token') ? true : undefined,
    );
    newcomer.start(`${(await server.type('./trireme token')).trim().split('\n')[1]} --node-name node-1`);
    await startKeeper();
    expect(await kubectl(server, 'exec keeper -- ls /data')).toBe('kept\n');
    await eventually('DNS answers', () =>
      kubectl(server, 'exec keeper -- nslookup -type=a kubernetes.default.svc.cluster.local'),
    );
    await eventually('the former pod has ended', async () =>
      (await newcomer.type('pgrep -cf ^sleep.7777')) === '1\n' ? true : undefined,
    );
    expect(await newcomer.type('pgrep -cx containerd')).toBe('1\n');
    const proxyLog = readFileSync(join(newcomer.disk, 'trireme/agent/nodes/node-1/logs/proxy.log'), 'utf8');
    expect(proxyLog).not.toContain('EADDRINUSE');
  });
});
