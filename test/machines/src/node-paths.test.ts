import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { canRunContainers, eventually } from '@trireme/programs';
import { describe, expect, it } from 'vitest';
import { createMachines, type Machine } from './machines.ts';
import { downloadOneFile, installOneFile, oneFile, removeNode } from './one-file.ts';

const clusterName = 'e2e-paths';

const manifest = `---
{ apiVersion: v1, kind: PersistentVolumeClaim, metadata: { name: data },
  spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Mi } } } }
---
{ apiVersion: v1, kind: PersistentVolume, metadata: { name: photos },
  spec: { accessModes: [ReadWriteOnce], capacity: { storage: 10Mi }, storageClassName: disk, local: { path: /var/lib/photos },
    nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/os, operator: Exists }] }] } } } }
---
{ apiVersion: v1, kind: PersistentVolumeClaim, metadata: { name: photos },
  spec: { accessModes: [ReadWriteOnce], storageClassName: disk, resources: { requests: { storage: 10Mi } } } }
---
apiVersion: v1
kind: Pod
metadata: { name: db }
spec:
  volumes:
    - { name: data, persistentVolumeClaim: { claimName: data } }
    - { name: photos, persistentVolumeClaim: { claimName: photos } }
  containers:
    - name: c
      image: trireme.local/busybox
      command: [sh, -c, 'echo start >> /data/starts; sync /data/starts /data; exec sleep 3600']
      volumeMounts: [{ name: data, mountPath: /data }, { name: photos, mountPath: /photos }]
`;

// The machine has no Node.js, so this is also the test of the single executable with real containers.
describe.skipIf(!canRunContainers('tests on several machines'))('the standard paths of a machine', () => {
  it('stay with another kubelet or node, and a node that takes them later keeps its volumes', async () => {
    const [machine] = (await createMachines(clusterName, 'm1')) as [Machine];
    const { path, type } = machine;
    const kubectl = (words: string) => type(`${oneFile} kubectl ${words}`);
    const logged = (text: string) => eventually(text, async () => machine.log().includes(text) || undefined);
    const starts = (text: string) =>
      eventually(text, async () => (await kubectl('exec db -- cat /data/starts')) === text || undefined);
    await downloadOneFile(machine);
    await removeNode(machine);
    await type(installOneFile);
    mkdirSync(path('/var/lib/kubelet'));
    writeFileSync(path('/var/lib/kubelet/config.yaml'), '');
    mkdirSync(path('/var/lib/photos'));
    writeFileSync(path('/var/lib/photos/1.jpg'), '');
    writeFileSync(path('/var/lib/db.yaml'), manifest);
    machine.start(`${oneFile} server --cluster-name ${clusterName}`);
    const token = await eventually('the server runs', async () => {
      return /trireme\.agent\.\S+/.exec((await machine.run(`${oneFile} token`)).stdout)?.[0];
    });
    // The real machine's disk may be nearly full.
    const agent = `${oneFile} agent --join ${machine.address} --token ${token} --eviction-hard memory.available<100Mi`;
    machine.start(agent);
    await logged('has files of another kubelet, such as /var/lib/kubelet/config.yaml');
    await eventually('the pod is accepted', () => kubectl('apply -f /var/lib/db.yaml'));
    await starts('start\n');
    expect(readdirSync(path('/var/lib/kubelet'))).toEqual(['config.yaml']);

    // The node is now as one of 0.2, which has no record.
    const root = '/var/lib/trireme/agent/nodes/m1';
    await type(`kill -9 ${JSON.parse(readFileSync(path(`${root}/run/agent.json`), 'utf8')).supervisor.pid}`);
    for (const file of [`${root}/runtime.json`, '/var/lib/kubelet/config.yaml']) rmSync(path(file));
    machine.start(`${agent} --node-paths standard`);
    await logged('--node-paths standard takes effect when the node starts without containers');
    await starts('start\n');
    expect(readdirSync(path('/var/lib/kubelet'))).toEqual([]);

    await machine.powerOff();
    await machine.powerOn();
    await removeNode(machine);
    machine.start(`${oneFile} server --cluster-name ${clusterName}`);
    machine.start(`${agent} --node-paths standard`);
    await starts('start\nstart\n');
    const uid = await kubectl('get pod db -o jsonpath={.metadata.uid}');
    const files = [`/var/lib/kubelet/pods/${uid}`, '/etc/cni/net.d/10-trireme.conflist', '/opt/cni/bin/bridge'];
    const present = () => [...files, '/run/trireme-node/containerd.sock'].filter((file) => existsSync(path(file)));
    expect(present()).toHaveLength(4);
    expect(readdirSync(path(`${files[0]}/volumes/kubernetes.io~local-volume/photos`))).toEqual(['1.jpg']);

    const second = await machine.run(`${agent} --node-name m2 --data-dir /var/lib/m2 --node-paths standard`);
    expect(second.stderr).toContain('another node or a disk is mounted at /var/lib/kubelet');
    await type(`${oneFile} uninstall --yes`);
    expect(present()).toEqual([]);
    expect(readdirSync(path('/var/lib/photos'))).toEqual(['1.jpg']);
  });
});
