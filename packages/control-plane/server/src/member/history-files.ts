import { rm, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { createNodeDisk } from '@trireme/adapter-disk';
import { type ClientTls, createHttpsTransport } from '@trireme/adapter-http';
import { httpsUrl } from '@trireme/adapter-system';
import type { HistoryOptions } from '@trireme/apiserver';
import { zlibCodec } from '@trireme/history-recorder/node';
import { readNextStart } from '@trireme/membership/node';
import { defaults } from '@trireme/settings';
import type { HistoryFlags } from '../server-options.ts';

/** Opens the directory of a member's history. `tls`: an administrator's, for the other members. Undefined if history is off. */
export async function openHistoryFiles(
  dataDirectory: string,
  {
    historyMaxAge: maxAgeMs = defaults.historyMaxAge,
    historyMaxSize: maxBytes = defaults.historyMaxSize,
  }: HistoryFlags,
  tls: () => ClientTls,
): Promise<HistoryOptions | undefined> {
  const directory = join(dataDirectory, 'history');
  const isOff = maxBytes === 0 || maxAgeMs === 0;
  // The files that a new member finds may be those of another cluster.
  const isNewMember = ['found', 'join'].includes(readNextStart(dataDirectory)?.type ?? '');
  if (isOff || isNewMember) await rm(directory, { recursive: true, force: true });
  if (isOff) return undefined;
  return {
    disk: await createNodeDisk(directory),
    codec: zlibCodec,
    async freeBytes() {
      const { bavail, bsize } = await statfs(directory);
      return bavail * bsize;
    },
    limits: { maxAgeMs, maxBytes },
    connectMember: ({ ip, port, ownUrl }) =>
      createHttpsTransport({ endpoints: [ownUrl ?? httpsUrl({ host: ip, port })], tls }),
  };
}
