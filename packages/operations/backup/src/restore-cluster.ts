import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { createSystemRandom, timeInName } from '@trireme/adapter-system';
import { withCommandName } from '@trireme/adapter-terminal';
import { CodedError } from '@trireme/base';
import type { ClusterSpec } from '@trireme/dev-cluster';
import { type Home, homeOf, readClusterSecrets, requireSpec, withStoppedCluster } from '@trireme/dev-cluster';
import { withMemberData } from '@trireme/etcd-server';
import type { MemberRecord } from '@trireme/membership';
import { clearNextStart, writeMemberRecord, writeSecrets } from '@trireme/membership/node';
import type { Clock } from '@trireme/ports';
import { drawMemberId, type OpenedSnapshot, type RestoreReport, restoreSnapshot } from '@trireme/store';
import type { PointRequest, RestoreDone } from './restore-request.ts';
import { keyOfSnapshot, readGivenSecrets, secretsWithKey } from './snapshot-key.ts';

const dataDirectories = ['log', 'state'] as const;

/**
 * Restores all members of a stopped cluster that `up` created. The new data is written beside the old data and replaces it only
 * when it is complete. The old data is kept.
 */
export function restoreCluster(
  clock: Pick<Clock, 'now'>,
  snapshot: OpenedSnapshot,
  clusterName: string,
  request: PointRequest,
  note: (text: string) => void,
): Promise<RestoreDone> {
  const change = { clusterName, command: 'store snapshot restore', onWait: note };
  return withStoppedCluster(change, () => restoreMembers(clock, snapshot, requireSpec(clusterName), request, note));
}

async function restoreMembers(
  clock: Pick<Clock, 'now'>,
  snapshot: OpenedSnapshot,
  spec: ClusterSpec,
  request: PointRequest,
  note: (text: string) => void,
): Promise<RestoreDone> {
  const { name: clusterName } = spec;
  const home = homeOf(clusterName);
  const given = request.clusterSecrets;
  const present = readClusterSecrets(home, spec) ?? (given === undefined ? undefined : readGivenSecrets(given));
  if (!present)
    throw new CodedError(
      'no-secrets',
      `restore to ${clusterName}: its secrets are missing. Give the saved pki/cluster-secrets.json of a member: --cluster-secrets FILE`,
    );
  const key = await keyOfSnapshot(snapshot);
  const secrets = secretsWithKey(present, key, request.clusterSecrets);
  const records = recordsOf(spec);
  const members = records.map(({ id, name, peers }) => ({ id: BigInt(id), name, peerUrl: urlOf(peers, id) }));
  const clusterId = drawMemberId(createSystemRandom());
  let report: RestoreReport | undefined;
  for (const { ordinal, name } of spec.members) {
    note(name);
    const made = join(home.memberDirectory(ordinal), 'restoring');
    rmSync(made, { recursive: true, force: true });
    report = await withMemberData({ log: join(made, 'log'), state: join(made, 'state') }, (deps) =>
      restoreSnapshot(deps, snapshot, { ...request, clusterId, members }),
    );
  }
  if (!report) throw new CodedError('no-members', `restore to ${clusterName}: it has no members.`);
  const kept = `before-restore-${timeInName(clock.now())}`;
  for (const [index, { ordinal }] of spec.members.entries()) {
    const directory = home.memberDirectory(ordinal);
    exchange(directory, kept);
    writeSecrets(join(directory, 'pki'), secrets);
    // The old peer certificate contains the member's old id.
    for (const file of ['peer.crt', 'peer.key']) rmSync(join(directory, 'pki', file), { force: true });
    writeMemberRecord(directory, records[index] as MemberRecord);
    clearNextStart(directory);
  }
  const keyText = key ? `Its Secrets are encrypted with the key ${key}, which ${clusterName} has.\n` : '';
  return { report, next: `${keyText}${nextText(home, clusterName, kept)}` };
}

function nextText(home: Home, clusterName: string, kept: string): string {
  const old = join(home.directory, 'members', '*', kept);
  return withCommandName(
    `All members of ${clusterName} are restored; what they had is kept in ${old}. Now start it: ./trireme up --name ${clusterName}`,
  );
}

function exchange(directory: string, kept: string): void {
  for (const name of dataDirectories) {
    const present = join(directory, name);
    if (existsSync(present)) {
      mkdirSync(join(directory, kept), { recursive: true, mode: 0o700 });
      renameSync(present, join(directory, kept, name));
    }
    renameSync(join(directory, 'restoring', name), present);
  }
  rmSync(join(directory, 'restoring'), { recursive: true, force: true });
}

/** The restored cluster is a new one, so its members get new ids. */
function recordsOf(spec: ClusterSpec): readonly MemberRecord[] {
  const peers = spec.members.map(({ ordinal, peerPort }) => ({
    id: String(ordinal),
    url: `https://127.0.0.1:${peerPort}`,
  }));
  const { podCidr, serviceCidr, clusterDomain, dnsAddress } = spec;
  const network = { podCidr, serviceCidr, clusterDomain, dnsAddress };
  return spec.members.map(({ ordinal, name }) => ({
    id: String(ordinal),
    name,
    clusterName: spec.name,
    joined: false,
    peers,
    network,
  }));
}

function urlOf(peers: MemberRecord['peers'], id: string): string {
  return peers.find((peer) => peer.id === id)?.url ?? '';
}
