import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { createSystemRandom, createSystemTime } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import { type ClusterSecrets, planStart } from '@trireme/membership';
import { createSecrets, readMemberRecord, writeNextStart, writeSecrets } from '@trireme/membership/node';
import { inspectDirectory } from '@trireme/server';
import { writeSpec } from '../change-spec.ts';
import type { ClusterSpec } from '../cluster-spec.ts';
import { type Home, homeOf, readSpec } from '../home.ts';
import { readClusterSecrets, refreshAccess } from '../refresh-access.ts';

/**
 * Writes the cluster's secrets, the administrator's credentials, and last the spec, with which the cluster exists for other
 * commands.
 */
export async function prepareHome(spec: ClusterSpec): Promise<void> {
  const home = homeOf(spec.name);
  mkdirSync(home.directory, { recursive: true, mode: 0o700 });
  mkdirSync(home.run, { recursive: true });
  mkdirSync(home.logs, { recursive: true });
  const nowMs = createSystemTime().now();
  const secrets = readSpec(spec.name) ? await existingSecrets(home, spec) : await prepareFounder(home, spec, nowMs);
  await refreshAccess(home, spec, secrets, nowMs);
  writeSpec(spec);
}

async function prepareFounder(home: Home, spec: ClusterSpec, nowMs: number): Promise<ClusterSecrets> {
  const directory = home.memberDirectory(spec.members[0]?.ordinal ?? 1);
  const facts = await inspectDirectory(directory);
  const secrets = readClusterSecrets(home, spec) ?? (await createSecrets(spec.name, createSystemRandom(), nowMs));
  // Members that have outlived their cluster.json continue, and never create a cluster again.
  if (!facts.isUsed && !spec.members.some(({ ordinal }) => readMemberRecord(home.memberDirectory(ordinal))))
    writeNextStart(directory, { type: 'found' });
  if (!facts.hasSecrets) writeSecrets(join(directory, 'pki'), secrets);
  return secrets;
}

/** Throws if no member can start, instead of waiting for one. */
async function existingSecrets(home: Home, spec: ClusterSpec): Promise<ClusterSecrets> {
  const secrets = readClusterSecrets(home, spec);
  const all = await Promise.all(spec.members.map(({ ordinal }) => inspectDirectory(home.memberDirectory(ordinal))));
  const canStart = all.some((facts) => facts.isUsed && planStart(facts, { joins: false }).type !== 'refuse');
  if (secrets && canStart) return secrets;
  throw new CodedError(
    'data-lost',
    `start ${spec.name}: no member has all its data in ${join(home.directory, 'members')}. ` +
      `Restore a snapshot: ./trireme store snapshot restore FILE --cluster ${spec.name}. ` +
      `Or remove the cluster with its volumes: ./trireme down --purge --name ${spec.name}`,
  );
}
