import { existsSync } from 'node:fs';
import { createProgress, formatBytes, readUserText } from '@trireme/adapter-terminal';
import {
  defaultEndpoint,
  type EndpointOptions,
  requestSnapshot,
  type SaveOptions,
  withSnapshotFile,
  writeSnapshotFile,
} from '@trireme/backup';
import { type Bytes, CodedError, messageOf } from '@trireme/base';
import { type EtcdSnapshotPiece, type EtcdUser, readEtcdSnapshot } from '@trireme/etcd-api';
import { memberRecordFile } from '@trireme/membership/node';
import type { HttpTransport } from '@trireme/ports';
import { presetsOf } from '@trireme/settings';
import { connect } from '@trireme/target';
import type { ClusterOptions } from '../../options/index.ts';

/** A member from which a snapshot can be copied. */
interface SnapshotPlace {
  readonly name: string;
  pieces(): AsyncIterable<EtcdSnapshotPiece>;
}

/** Saves a snapshot from the first member that answers. */
export async function saveSnapshot(file: string, options: SaveOptions & ClusterOptions): Promise<void> {
  const places = placesOf(options);
  const progress = createProgress();
  const refusals: string[] = [];
  for (const place of places) {
    try {
      const sizeBytes = await progress.stage(`copy ${place.name}`, (note) =>
        writeSnapshotFile(file, noted(place, note)),
      );
      const revision = await withSnapshotFile(file, { skipHashCheck: true }, async ({ facts }) => facts.revision);
      const of = revision === undefined ? '' : ` of revision ${revision}`;
      console.log(`Snapshot${of} saved at ${file} (${formatBytes(sizeBytes)}).`);
      return;
    } catch (error) {
      refusals.push(`${place.name}: ${messageOf(error)}`);
    }
  }
  throw new CodedError('no-snapshot', `save a snapshot: no member delivered one. ${refusals.join('; ')}`);
}

function placesOf(options: SaveOptions & ClusterOptions): readonly SnapshotPlace[] {
  const { cluster: name, dataDir } = options;
  if (name !== undefined || dataDir !== undefined) {
    const target = options.target({ name, nameFlag: '--cluster' });
    const endpoints = target.members.flatMap(({ etcdUrl }) => etcdUrl ?? []).join();
    if (!target.keeper || endpoints === '') return [memberPlace(`the server of ${target.name}`, () => connect(target))];
    const { ca: cacert, cert, key } = target.keeper.adminFiles;
    return placesAt({ endpoints, cacert, cert, key });
  }
  const places = placesAt(options, userOf(options));
  // Without a store at the default endpoint, the server of this machine is meant.
  if (options.endpoints !== defaultEndpoint || !existsSync(memberRecordFile(presetsOf('server').dataDir)))
    return places;
  return [
    ...places,
    memberPlace('the server of this machine', () => connect(options.target({ dataDir: presetsOf('server').dataDir }))),
  ];
}

/** A member of a cluster. It need not serve etcd's API. */
function memberPlace(name: string, open: () => HttpTransport): SnapshotPlace {
  return {
    name,
    async *pieces() {
      const transport = open();
      try {
        const { sizeBytes, pieces } = await requestSnapshot(transport);
        let remainingBytes = sizeBytes;
        for await (const bytes of pieces) {
          remainingBytes -= bytes.length;
          yield { bytes, remainingBytes };
        }
      } finally {
        await transport.close?.();
      }
    },
  };
}

async function* noted({ pieces }: SnapshotPlace, note: (text: string) => void): AsyncGenerator<Bytes> {
  let received = 0;
  for await (const { bytes, remainingBytes } of pieces()) {
    received += bytes.length;
    note(`${formatBytes(received)} of ${formatBytes(received + remainingBytes)}`);
    yield bytes;
  }
}

/** As in etcdctl, --user is split at its first colon only if no separate password is given. */
function userOf({ user, password }: SaveOptions): EtcdUser | undefined {
  if (user === undefined) return undefined;
  if (password !== undefined) return { name: user, password };
  const [, name, inline] = /^([^:]*):(.*)$/s.exec(user) ?? [];
  if (name !== undefined && inline !== undefined) return { name, password: inline };
  throw new CodedError(
    'bad-flag',
    `save a snapshot: the password of ${user} is missing. Set ETCDCTL_PASSWORD, or give --user ${user}:PASSWORD.`,
  );
}

function placesAt({ endpoints, cacert, cert, key }: EndpointOptions, user?: EtcdUser): readonly SnapshotPlace[] {
  if ((cert === undefined) !== (key === undefined))
    throw new CodedError('bad-flag', 'save a snapshot: --cert and --key belong together. Give both.');
  const read = (file: string | undefined): string | undefined => (file === undefined ? undefined : readUserText(file));
  const ca = read(cacert);
  const tls = ca === undefined ? undefined : { ca, cert: read(cert), key: read(key) };
  return endpoints
    .split(',')
    .map((endpoint) => endpoint.trim())
    .filter(Boolean)
    .map((endpoint) => ({ name: endpoint, pieces: () => readEtcdSnapshot({ endpoint, tls, user }) }));
}
