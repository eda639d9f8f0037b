import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually, waitLimit } from '@trireme/programs';
import { isOutdated, type Replicas, replicasOf } from '@trireme/rules/volumes';
import type { PersistentVolume } from '@trireme/schema/types/core/v1';
import { databaseManifest, image } from '../database.ts';
import { offerProgram } from '../fill-nas.ts';
import { type Guest, limitMs } from '../guest.ts';
import type { Rig, Stage } from '../rig.ts';
import { createRowWriter, type RowWriter } from '../row-writer.ts';
import { routerAddress } from '../system-disk.ts';
import { createOutsideServer, type OutsideServer } from './outside-server.ts';

/** Three nodes, and a database on a replicated volume that a client writes to. m3 keeps its copies in LVM. */
export interface Scene extends Rig {
  readonly server: OutsideServer;
  readonly writer: RowWriter;
}

export type Stages = Readonly<Record<string, (scene: Scene) => Promise<unknown>>>;

/** The nodes of a volume that is in use. */
export interface Pair {
  readonly primary: Guest;
  readonly secondary: Guest;
  readonly port: number;
}

export function replicaStages(rig: Rig, stages: Stages): readonly Stage[] {
  const scene = createScene(rig);
  return Object.entries({ ...firstStages, ...stages }).map(([name, run]) => ({ name, run: () => run(scene) }));
}

function createScene(rig: Rig): Scene {
  const writer = createRowWriter(
    rig.guests.map(({ address }) => address),
    700,
  );
  return { ...rig, server: createOutsideServer(rig), writer };
}

const firstStages: Stages = {
  async 'join three nodes to a server outside'({ server, guests, m3, nas }) {
    offerProgram(nas, 'trireme-first');
    await server.start();
    await m3.type('sudo vgcreate --yes copies /dev/ubdb');
    const token = await server.type('token create');
    const setup = `sudo ./trireme setup --join ${routerAddress}:6443 --token-file - --timeout 10m`;
    await Promise.all(
      guests.map((guest) => guest.type(`${setup}${guest === m3 ? ' --volume-group copies' : ''}`, token)),
    );
    await server.type('load', join(nas, 'database.tar'));
  },
  async 'start a database on a replicated volume'(scene) {
    await scene.server.apply(`apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: impatient}
provisioner: replicated.trireme.dev
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
parameters: {rebuildAfter: 2m}
---
${databaseManifest('impatient')}`);
    scene.writer.start();
    await untilPaired(scene);
    return scene.writer.expectNoLostRow();
  },
};

/** Waits until the record of a claim's volume gives a result. */
export function untilRecord<T>(
  { server }: Scene,
  what: string,
  read: (record: Replicas) => T | undefined,
  claim = 'data-db-0',
): Promise<T> {
  const ask = async (): Promise<T> => {
    const { items } = JSON.parse(await server.kubectl('get --raw /api/v1/persistentvolumes')) as {
      items: PersistentVolume[];
    };
    const [record] = items.flatMap((volume) => (volume.spec.claimRef?.name === claim && replicasOf(volume)) || []);
    const result = record && read(record);
    if (result !== undefined) return result;
    await sleep(1000);
    throw new Error(`the record is ${JSON.stringify(record)}`);
  };
  return eventually(what, ask, limitMs);
}

export function untilPaired(scene: Scene, claim?: string): Promise<Pair> {
  const read = ({ copies, confirmedBy, port }: Replicas): Pair | undefined => {
    const good = copies.filter((copy) => !isOutdated(copy) && copy.state?.condition === 'Paired');
    const [primary, secondary] = [true, false].map((role) =>
      scene.guests.find(({ name }) => good.some(({ node, state }) => node === name && state?.isPrimary === role)),
    );
    return primary && secondary && !confirmedBy ? { primary, secondary, port } : undefined;
  };
  return untilRecord(scene, 'both copies are equal', read, claim);
}

export function untilMarked(scene: Scene, { name }: Guest): Promise<unknown> {
  return untilRecord(
    scene,
    `the copy on ${name} is marked`,
    ({ copies }) => copies.every((copy) => copy.node !== name || isOutdated(copy)) || undefined,
  );
}

export interface ClaimWish {
  readonly name: string;
  readonly storageClass?: string;
  readonly size?: string;
  readonly isBlock?: boolean;
}

/** Starts a Deployment that only sleeps, with each claim at /NAME. */
export async function startSleeper(
  { server }: Scene,
  name: string,
  claims: readonly ClaimWish[],
  node?: Guest,
): Promise<void> {
  const labels = { app: name };
  const container = {
    name,
    image,
    command: ['sleep', '86400'],
    volumeMounts: claims.flatMap((claim) => (claim.isBlock ? [] : { name: claim.name, mountPath: `/${claim.name}` })),
    volumeDevices: claims.flatMap((claim) => (claim.isBlock ? { name: claim.name, devicePath: `/${claim.name}` } : [])),
  };
  const spec = {
    terminationGracePeriodSeconds: 1,
    nodeSelector: node && { 'kubernetes.io/hostname': node.name },
    containers: [container],
    volumes: claims.map((claim) => ({ name: claim.name, persistentVolumeClaim: { claimName: claim.name } })),
  };
  const objects = [
    ...claims.map(({ storageClass = 'replicated', size = '64Mi', ...claim }) => ({
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name: claim.name, labels },
      spec: {
        storageClassName: storageClass,
        volumeMode: claim.isBlock ? 'Block' : 'Filesystem',
        accessModes: ['ReadWriteOnce'],
        resources: { requests: { storage: size } },
      },
    })),
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name, labels },
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
    },
  ];
  await server.apply(JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects }));
  await server.kubectl(`rollout status deploy/${name} ${waitLimit}`);
}
