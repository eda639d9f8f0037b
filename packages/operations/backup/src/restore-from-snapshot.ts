import { join } from 'node:path';
import { dataDirFlag } from '@trireme/adapter-installation';
import { readUserConfiguration } from '@trireme/adapter-terminal';
import { CodedError } from '@trireme/base';
import { identifyCluster, parseInitialCluster } from '@trireme/etcd-server';
import { type ClusterSecrets, upgradeSecrets } from '@trireme/membership';
import type { OpenedSnapshot } from '@trireme/store';
import type { Target } from '@trireme/target';
import { restore } from './engine/engine.ts';
import type { Destination } from './engine/restore-request.ts';
import { destinationOf, machinePorts, whileStopped } from './machine-ports.ts';
import type { RestoreOptions } from './snapshot-options.ts';

type Restored = Awaited<ReturnType<typeof restore>>;
type Store = Extract<Destination, { readonly type: 'store' }>;

/** `next`: the next steps for the user. */
export type RestoreDone = Pick<Restored, 'report' | 'caution'> & { readonly next: string };

/** `store snapshot restore`. Without a target it restores one member of `store serve`, as etcdutl does. */
export async function restoreFromSnapshot(
  target: Target | undefined,
  snapshot: OpenedSnapshot,
  options: RestoreOptions,
): Promise<RestoreDone> {
  const { at, bumpRevision, withoutUsers, clusterSecrets: file } = options;
  const destination = target ? destinationOf(target) : storeOf(options);
  const given = file === undefined ? undefined : { secrets: readGivenSecrets(file), file };
  const request = { destination, snapshot, at, bumpRevision, withoutUsers, given };
  const done = await whileStopped(target, 'store snapshot restore', () => restore(machinePorts(), request));
  if (!target) return { ...done, next: storeText(destination as Store, done) };
  if (target.keeper) return { ...done, next: clusterText(target, done) };
  const lines = [
    serverText(target, done),
    'Stop all other members and delete their data: they would go on as a second cluster with the same CAs.',
    `Then start it: ./trireme server${dataDirFlag(target.directory)}`,
    !done.hasSettings &&
      "The snapshot does not have the cluster's settings. Give this start the former --cluster-name, --pod-cidr, --service-cidr and --cluster-domain, if they were not the defaults.",
    'Other servers join with the first line of ./trireme token. If the address is new, restart each agent with --join ADDRESS:6443.',
  ];
  return { ...done, next: lines.filter(Boolean).join('\n') };
}

function storeOf({
  name,
  dataDir,
  initialCluster,
  initialAdvertisePeerUrls,
  initialClusterToken,
}: RestoreOptions): Store {
  const advertisePeerUrls = initialAdvertisePeerUrls.split(',').toSorted();
  const list = initialCluster ?? advertisePeerUrls.map((url) => `${name}=${url}`).join(',');
  const { clusterId, members } = identifyCluster(
    parseInitialCluster(list, { name, advertisePeerUrls }),
    initialClusterToken,
  );
  const peers = members.map((member) => ({ id: String(member.id), name: member.name, peerUrls: member.peerUrls }));
  const id = peers.find((peer) => peer.name === name)?.id;
  if (!id) throw new CodedError('bad-flag', `restore a snapshot: --initial-cluster does not name ${name}. Add it.`);
  return {
    type: 'store',
    directory: dataDir ?? `${name}.etcd`,
    record: { id, clusterId: String(clusterId), name, peers },
  };
}

function readGivenSecrets(file: string): ClusterSecrets {
  return readUserConfiguration(file, 'no-secrets', ({ value }) => {
    const given = value as unknown as ClusterSecrets | undefined;
    if (given?.ca && given.peerCa && given.serviceAccountKey) return upgradeSecrets(given);
    throw new Error('it does not hold the secrets of a cluster. Give the pki/cluster-secrets.json of a member.');
  });
}

export function clusterText({ name, directory = '' }: Target, { keyName, kept }: Restored): string {
  const key = keyName ? `Its Secrets are encrypted with the key ${keyName}, which ${name} has.\n` : '';
  const former = kept ? `; what they had is kept in ${join(directory, 'members', '*', kept)}` : '';
  return `${laterVolumes}\n${key}All members of ${name} are restored${former}. Now start it: ./trireme up --name ${name}`;
}

/** No record of such a volume is left, so this is the only time to say it. */
export const laterVolumes =
  'The cluster does not know of volumes that were first used after this state. If their disk is there, ./trireme status names them. If it is lost and they have no copy, their claims start empty.';

const goneBack = `Join tokens, users and nodes that you revoked after this state are valid again: revoke them again. The data in volumes has not gone back.\n${laterVolumes}`;

export function serverText({ directory = '' }: Target, { kept }: Restored): string {
  const former = kept ? ` What it had is kept in ${join(directory, kept)}.` : '';
  return `The server is restored in ${directory}, as the only member of its cluster.${former}\n${goneBack}`;
}

function storeText({ directory, record: { name, peers } }: Store, { keyName }: Restored): string {
  const others = peers.length > 1 ? ` Restore the other ${peers.length - 1} from the same file, then` : ' Now';
  const notForServer = keyName
    ? '\nThis is the snapshot of a cluster, but ./trireme server does not start on this directory. For a server, restore it with --cluster-secrets.'
    : '';
  return `The member ${name} is in ${directory}.${others} start it: ./trireme store serve --name ${name} --data-dir ${directory} ...${notForServer}`;
}
