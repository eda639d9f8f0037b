import { CodedError } from '@trireme/base';
import type { ClusterSecrets, ClusterSettings, MemberRecord } from '@trireme/membership';
import type { RestoreRequest } from '@trireme/store';
import { nextRevision } from './next-revision.ts';
import type {
  Destination,
  DirectoryFacts,
  Names,
  Plan,
  SnapshotFacts,
  SnapshotRequest,
  Step,
} from './restore-request.ts';

type Request = Omit<SnapshotRequest, 'snapshot'>;
type Cluster = Extract<Destination, { readonly type: 'cluster' }>;

/** The server stores its real address when it starts. */
const unknownPeerUrl = 'https://127.0.0.1:6380';
const keptPrefix = 'before-restore';
const scratchOf = (directory: string): string => `${directory}/restoring`;

/**
 * Decides how a snapshot becomes the data of a new cluster, or throws the refusal. The new data is built beside the old data, and
 * replaces it only when it is complete. The old data is kept.
 */
export function planRestore(request: Request, facts: SnapshotFacts, names: Names): Plan {
  const { destination, backup } = request;
  const { directories, nowMs } = facts;
  requireReplaceable(destination, directories, backup?.force ?? true);
  if (destination.type !== 'store') requireOwnObjects(facts);
  const { raise, caution } = chooseRevision(request, facts);
  const build = (clusterId: bigint, members: RestoreRequest['members']): readonly Step[] =>
    directories.flatMap(({ directory }) => [
      { type: 'remove', path: scratchOf(directory) },
      {
        type: 'build',
        directory: scratchOf(directory),
        request: { at: request.at, withoutUsers: request.withoutUsers, ...raise, clusterId, members },
      },
    ]);
  if (destination.type === 'store') {
    const { directory, record } = destination;
    const members = record.peers.map(({ id, name, peerUrls }) => ({
      id: BigInt(id),
      name,
      peerUrl: peerUrls[0] ?? '',
    }));
    const install: Step = { type: 'install', from: scratchOf(directory), to: `${directory}/member` };
    // The directory contains a member only with its record.
    const steps = [
      ...build(BigInt(record.clusterId), members),
      install,
      { type: 'store-record', directory, record } as const,
    ];
    return { steps, kept: undefined, caution };
  }
  const secrets = secretsWithKey(chooseSecrets(request, directories), facts.keyName, request.given, names);
  const replace = (directory: string): readonly Step[] => [
    // Until this note changes, no server starts here.
    { type: 'note', directory, note: { type: 'outdated' } },
    // A cluster of `up` keeps its CAs, so they must also survive a restore that is interrupted.
    { type: 'set-aside', directory, prefix: keptPrefix, nowMs, keepsKeys: destination.type === 'cluster' },
    { type: 'install', from: scratchOf(directory), to: directory },
    { type: 'secrets', directory, secrets },
  ];
  const kept = directories.some(({ isUsed }) => isUsed) ? `${keptPrefix}-${names.ofTime(nowMs)}` : undefined;
  const [clusterId, id] = facts.ids;
  if (destination.type === 'server') {
    const { directory } = destination;
    // With a new id, members of the former cluster that still run cannot connect to this one.
    const steps: readonly Step[] = [
      ...build(clusterId, [{ id, name: facts.hostName, peerUrl: unknownPeerUrl }]),
      ...(backup ? [{ type: 'settings' } as const] : []),
      ...replace(directory),
      { type: 'note', directory, note: { type: 'restored', id: String(id), settings: settingsOf(request, facts) } },
    ];
    return { steps, kept, caution };
  }
  if (backup) requireSameSettings(destination, backup);
  const members = destination.members.map(({ ordinal, name, peerUrl = '' }) => ({
    id: BigInt(ordinal),
    name,
    peerUrl,
  }));
  const peers = members.map((member) => ({ id: String(member.id), url: member.peerUrl }));
  const { name: clusterName, network } = destination;
  const admit = destination.members.flatMap(({ ordinal, name, directory }): readonly Step[] => {
    const record: MemberRecord = { id: String(ordinal), name, clusterName, joined: false, peers, network };
    return [...replace(directory), { type: 'record', directory, record }, { type: 'note', directory, note: undefined }];
  });
  return { steps: [...build(clusterId, members), ...admit], kept, caution };
}

/** The refusals that need no snapshot. */
export function requireReplaceable(to: Destination, [first]: readonly DirectoryFacts[], force: boolean): void {
  const place = to.type === 'cluster' ? `the cluster ${to.name}` : to.directory;
  const refusal = (why: string): Error => new CodedError('not-empty', `restore to ${place}: ${why}`);
  if (!first) throw new CodedError('no-members', `restore to ${place}: it has no members.`);
  if (to.type === 'store' && !first.isEmpty)
    throw refusal('the directory is not empty. Give an empty or a new directory.');
  if (to.type === 'server' && first.holdsStore)
    throw refusal("it holds a member of 'store serve'. Give another --data-dir");
  if (!force && (to.type === 'cluster' || first.isUsed))
    throw refusal('it has data. Nothing was changed. To replace the data and keep a copy of it, add --force');
}

/** A server would find no objects in any other snapshot, and start as an empty cluster. */
function requireOwnObjects({ writer }: SnapshotFacts): void {
  if (writer === 'trireme') return;
  const why =
    writer === 'kube-apiserver'
      ? 'a kube-apiserver wrote it, and Trireme stores objects in another form. To move the objects, export them from that Kubernetes cluster with kubectl, and apply them here'
      : 'it holds no objects of a Trireme cluster with a store of its own. If the cluster ran on --etcd-servers, restore that etcd';
  throw new CodedError(
    'foreign-snapshot',
    `restore the snapshot: ${why}. Nothing was changed. To restore it as a store alone, give a new --data-dir and no --cluster or --cluster-secrets`,
  );
}

/** Every member has a copy, and the newest counts. */
export function presentSecrets(directories: readonly DirectoryFacts[]): ClusterSecrets | undefined {
  return directories.flatMap(({ secrets }) => secrets ?? []).toSorted((a, b) => b.generation - a.generation)[0];
}

/** Undefined if the first start has to take them from its flags. */
export function settingsOf({ backup }: Request, { settings, directories }: SnapshotFacts): ClusterSettings | undefined {
  const record = directories[0]?.record;
  return backup?.settings ?? settings ?? (record && { clusterName: record.clusterName, network: record.network });
}

function chooseRevision({ destination, bumpRevision }: Request, facts: SnapshotFacts) {
  if (bumpRevision !== undefined) return { raise: { bumpRevision } };
  const { newestRevision, revision, nowMs, takenAtMs = 0 } = facts;
  // Each member is restored by a command of its own, and all must get the same revision. So only the file may count.
  if (destination.type === 'store' && destination.record.peers.length > 1)
    return {
      raise: { raiseTo: nextRevision(newestRevision, 0) },
      caution:
        'Revisions repeat if this snapshot was restored before. In that case, give all members the same --bump-revision, above all that clients have seen.',
    };
  const isBlind = nowMs < takenAtMs && revision === undefined;
  return {
    raise: { raiseTo: nextRevision(Math.max(newestRevision, revision ?? 0), nowMs, takenAtMs) },
    caution: isBlind
      ? 'The clock of this machine is behind the snapshot, so revisions can repeat if the cluster was restored since then. In that case, set the clock and restore again.'
      : undefined,
  };
}

/** Nodes and kubeconfigs trust the present CAs. So a cluster of `up` keeps them, and so does a server that has rotated them since. */
function chooseSecrets(
  { destination, given, backup }: Request,
  directories: readonly DirectoryFacts[],
): ClusterSecrets {
  const present = presentSecrets(directories);
  const saved = given?.secrets;
  const isNewer = backup && saved && present?.sealingKey === saved.sealingKey && present.generation > saved.generation;
  const secrets = destination.type === 'cluster' || isNewer ? (present ?? saved) : (saved ?? present);
  if (secrets) return secrets;
  const why =
    destination.type === 'cluster'
      ? `restore to ${destination.name}: its secrets are missing`
      : `restore a server in ${destination.directory}: a snapshot does not contain the keys and CAs of its cluster`;
  throw new CodedError(
    'no-secrets',
    `${why}. Give the saved pki/cluster-secrets.json of a member: --cluster-secrets FILE`,
  );
}

/** Adds the key `name` of a snapshot's Secrets to `secrets`, from the keys of the cluster that saved it. */
export function secretsWithKey(
  secrets: ClusterSecrets,
  name: string | undefined,
  given: Request['given'],
  names: Pick<Names, 'ofKey'>,
): ClusterSecrets {
  const keyIn = (all: ClusterSecrets | undefined): string | undefined =>
    [all?.encryptionKey.current, all?.encryptionKey.old].find((key) => key !== undefined && names.ofKey(key) === name);
  if (name === undefined || keyIn(secrets)) return secrets;
  const old = keyIn(given?.secrets);
  if (old !== undefined)
    return {
      ...secrets,
      generation: secrets.generation + 1,
      encryptionKey: { current: secrets.encryptionKey.current, old },
    };
  if (given && given.file === undefined)
    throw new CodedError('no-key', `open the backup: it lacks the key ${name} of its Secrets. Use or save another one`);
  throw new CodedError(
    'no-key',
    `restore the snapshot: its Secrets are encrypted with the key ${name}, and ${given?.file ?? 'this cluster'} does not have it. Give the pki/cluster-secrets.json of a member of the cluster that saved it, as it was then: --cluster-secrets FILE`,
  );
}

/** The nodes and the network of a cluster of `up` were made for its settings. */
function requireSameSettings(cluster: Cluster, backup: NonNullable<Request['backup']>): void {
  const { podCidr, serviceCidr } = backup.settings.network;
  const needed = [
    ...(cluster.network.podCidr === podCidr ? [] : [`--pod-cidr ${podCidr}`]),
    ...(cluster.network.serviceCidr === serviceCidr ? [] : [`--service-cidr ${serviceCidr}`]),
    ...(backup.hasEncryptionFile && !cluster.hasEncryptionFile ? ['--encryption-provider-config FILE'] : []),
  ];
  if (needed.length > 0)
    throw new CodedError(
      'other-settings',
      `restore to ${cluster.name}: the backup needs a cluster with other settings. Create it with: ./trireme up ${needed.join(' ')}`,
    );
}
