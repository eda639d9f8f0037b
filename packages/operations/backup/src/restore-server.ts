import { mkdirSync, rmSync } from 'node:fs';
import { hostname } from 'node:os';
import { join, relative } from 'node:path';
import { dataDirectoryOf } from '@trireme/adapter-installation';
import { createSystemRandom, moveDurably, pathsIn } from '@trireme/adapter-system';
import { withCommandName } from '@trireme/adapter-terminal';
import { CodedError } from '@trireme/base';
import { requireUnused, withMemberData } from '@trireme/etcd-server';
import type { ClusterSecrets, ClusterSettings } from '@trireme/membership';
import { readMemberRecord, readSecrets, writeNextStart, writeSecrets } from '@trireme/membership/node';
import type { Clock } from '@trireme/ports';
import { setAside } from '@trireme/server';
import { drawMemberId, type OpenedSnapshot, type RestoreReport, restoreSnapshot } from '@trireme/store';
import type { PointRequest, RestoreDone } from './restore-request.ts';
import { keyOfSnapshot, readGivenSecrets, secretsWithKey, settingsOfSnapshot } from './snapshot-key.ts';

/** The server stores its real address when it starts. */
const unknownPeerUrl = 'https://127.0.0.1:6380';

/** Restores a snapshot for a `server`, with the given keys or those that the directory has. */
export async function restoreServer(
  clock: Pick<Clock, 'now'>,
  snapshot: OpenedSnapshot,
  dataDir: string,
  request: PointRequest,
): Promise<RestoreDone> {
  const file = request.clusterSecrets;
  const present = file === undefined ? readSecrets(join(dataDir, 'pki')) : readGivenSecrets(file);
  if (!present)
    throw new CodedError(
      'no-secrets',
      `restore a server in ${dataDir}: a snapshot does not contain the keys and CAs of its cluster. Give the saved pki/cluster-secrets.json of a member: --cluster-secrets FILE`,
    );
  const secrets = secretsWithKey(present, await keyOfSnapshot(snapshot), file);
  const settings = (await settingsOfSnapshot(snapshot)) ?? settingsIn(dataDir);
  const { report, kept } = await replaceServerData(clock, snapshot, dataDir, request, { secrets, settings });
  return { report, next: nextText(dataDir, kept, settings) };
}

/**
 * Restores the data directory of a `server`, as the only member of a new cluster. Former data is kept inside the directory. The
 * member gets a new id, so members of the former cluster that still run cannot connect to it.
 */
export async function replaceServerData(
  clock: Pick<Clock, 'now'>,
  snapshot: OpenedSnapshot,
  dataDir: string,
  request: PointRequest,
  { secrets, settings }: { readonly secrets: ClusterSecrets; readonly settings: ClusterSettings | undefined },
): Promise<{ readonly report: RestoreReport; readonly kept: string | undefined }> {
  await requireUnused(join(dataDir, 'state'));
  const random = createSystemRandom();
  const id = drawMemberId(random);
  const members = [{ id, name: hostname().toLowerCase(), peerUrl: unknownPeerUrl }];
  const made = join(dataDir, 'restoring');
  rmSync(made, { recursive: true, force: true });
  mkdirSync(dataDir, { recursive: true, mode: 0o700 });
  try {
    const report = await withMemberData({ log: join(made, 'log'), state: join(made, 'state') }, (deps) =>
      restoreSnapshot(deps, snapshot, { ...request, clusterId: drawMemberId(random), members }),
    );
    // Until the note says that the restore is complete, no server starts here.
    writeNextStart(dataDir, { type: 'outdated' });
    const kept = setAside(dataDir, 'before-restore', clock.now());
    for (const path of pathsIn(made).flatMap(pathsIn)) moveDurably(path, join(dataDir, relative(made, path)));
    writeSecrets(join(dataDir, 'pki'), secrets);
    writeNextStart(dataDir, { type: 'restored', id: String(id), settings });
    return { report, kept };
  } finally {
    rmSync(made, { recursive: true, force: true });
  }
}

function settingsIn(dataDir: string): ClusterSettings | undefined {
  const record = readMemberRecord(dataDir);
  return record && { clusterName: record.clusterName, network: record.network };
}

function nextText(dataDir: string, kept: string | undefined, settings: ClusterSettings | undefined): string {
  const lines = [
    `The server is restored in ${dataDir}, as the only member of its cluster.${kept ? ` What it had is kept in ${kept}.` : ''}`,
    'Stop all other members and delete their data: they would go on as a second cluster with the same CAs.',
    `Then start it: ./trireme server${dataDir === dataDirectoryOf('server') ? '' : ` --data-dir ${dataDir}`}`,
    ...(settings
      ? []
      : [
          "The snapshot does not have the cluster's settings. Give this start the former --cluster-name, --pod-cidr, --service-cidr and --cluster-domain, if they were not the defaults.",
        ]),
    'Other servers join with the first line of ./trireme token. If the address is new, restart each agent with --join ADDRESS:6443.',
  ];
  return withCommandName(lines.join('\n'));
}
