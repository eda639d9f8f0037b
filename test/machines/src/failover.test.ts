import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { canRunContainers, eventually } from '@trireme/programs';
import type { VolumeAttachment } from '@trireme/schema/types/storage/v1';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createMachines, type Machine } from './machines.ts';

const clusterName = 'e2e-failover';
const driver = 'disks.example.com';

const manifests = `
apiVersion: v1
kind: PersistentVolume
metadata: { name: disk }
spec:
  accessModes: [ReadWriteOnce]
  capacity: { storage: 1Gi }
  storageClassName: by-hand
  csi: { driver: ${driver}, volumeHandle: disk }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: wiki }
spec: { accessModes: [ReadWriteOnce], storageClassName: by-hand, resources: { requests: { storage: 1Gi } } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: wiki, annotations: { trireme.dev/failover: "true" } }
spec:
  selector: { matchLabels: { app: wiki } }
  strategy: { type: Recreate }
  template:
    metadata: { labels: { app: wiki } }
    spec:
      containers:
        - name: writer
          image: trireme.local/busybox
          command: [sh, -c, 'while :; do echo $NODE >>/data/writers; sleep 0.2; done']
          env: [{ name: NODE, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }]
          volumeMounts: [{ name: data, mountPath: /data }]
      volumes: [{ name: data, persistentVolumeClaim: { claimName: wiki } }]
`;

const isolation = 'table inet cut {\n chain in { type filter hook input priority -300; iifname "eth0" drop; }\n}\n';

describe.skipIf(!canRunContainers('tests on several machines'))('a Deployment with a ReadWriteOnce claim', () => {
  it('moves from a node that is cut off, and never has two writers', async () => {
    // Both machines reach the disk, also the one that is cut off.
    const disks = mkdtempSync(join(tmpdir(), 'e2e-disks-'));
    onTestFinished(() => rmSync(disks, { recursive: true }));
    mkdirSync(join(disks, 'disk'));
    const [server, ...nodes] = (await createMachines(clusterName, 'server', 'a', 'b')) as [Machine, ...Machine[]];
    const kubectl = (words: string): Promise<string> => server.type(`./trireme kubectl ${words}`);
    server.start(`./trireme server --cluster-name ${clusterName}`);
    const lines = await eventually('the member has its tokens', () => server.type('./trireme token'));
    const agentLine = lines.split('\n').find((line) => line.includes(' agent ')) ?? '';
    for (const node of nodes) node.start(agentLine);
    for (const { name, start } of nodes) {
      await eventually(`${name} has its CSINode`, () => kubectl(`get csinode ${name}`));
      const args = `${driver} ${name} /run/csi.sock ${disks} /var/lib/kubelet/plugins_registry/disks.sock`;
      start(`${process.execPath} packages/adapters/csi/src/testing/cli.ts ${args}`);
    }
    const attachments = async () =>
      (JSON.parse(await kubectl('get volumeattachments -o json')) as { items: VolumeAttachment[] }).items;
    const writers = (): readonly string[] =>
      readFileSync(join(disks, 'disk/writers'), 'utf8')
        .trim()
        .split('\n')
        .filter((name, index, all) => name !== all[index - 1]);
    /** The test stands in for the program that attaches the driver's volumes. */
    const untilWriters = (count: number) =>
      eventually(`${count} nodes have written`, async () => {
        const all = await attachments();
        for (const { metadata, spec } of all.filter(({ status }) => !status?.attached)) {
          const status = { attached: true, attachmentMetadata: { device: `on-${spec.nodeName}` } };
          const patch = `--subresource=status --type=merge -p ${JSON.stringify({ status })}`;
          await kubectl(`patch volumeattachment ${metadata.name} ${patch}`);
        }
        return writers().length >= count ? writers() : undefined;
      });

    expect(await server.run('./trireme kubectl apply -f -', { input: manifests })).toMatchObject({ code: 0 });
    const [first] = await untilWriters(1);
    const [lost, other] = (nodes[0]?.name === first ? nodes : nodes.toReversed()) as [Machine, Machine];
    expect(await lost.run('nft -f -', { input: isolation })).toMatchObject({ code: 0 });
    await untilWriters(2);
    expect((await attachments()).map(({ spec }) => spec.nodeName)).toEqual([other.name]);
    expect(await kubectl('get events --field-selector reason=Failover')).toContain('deployment/wiki');

    await lost.type('nft delete table inet cut');
    await eventually('the old node releases the volume', async () =>
      lost.log().includes('NodeUnstageVolume') ? true : undefined,
    );
    expect(writers()).toEqual([lost.name, other.name]);
  });
});
