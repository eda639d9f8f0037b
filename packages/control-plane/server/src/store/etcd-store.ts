import { createSecureContext } from 'node:tls';
import { httpsUrl } from '@trireme/adapter-system';
import { readUserText } from '@trireme/adapter-terminal';
import { CodedError, messageOf, utf8 } from '@trireme/base';
import { createMetrics, type Reading } from '@trireme/base/metrics';
import {
  createEtcdAdmin,
  createEtcdKv,
  type EtcdClientTls,
  type EtcdStatus,
  prefixedKv,
  reportsProgressEarly,
} from '@trireme/etcd-api';
import { readNextStart } from '@trireme/membership/node';
import { sleep, type World } from '@trireme/ports';
import { defaults } from '@trireme/settings';
import { clusterMark } from '../backup/passphrase.ts';
import { probeTimeoutMs } from '../health/probe-members.ts';
import { memberAddresses } from '../member-addresses.ts';
import type { ServerOptions } from '../server-options.ts';
import { claimPrefix, prefixProblem, readPrefix } from './claim-prefix.ts';
import { startEtcdMember } from './etcd-member.ts';
import { compactionKey } from './server-status.ts';
import type { AddGauge, ServerStore } from './server-store.ts';

const connectTimeoutMs = 5000;

/** The status of each endpoint, or the reason why it gave none. */
type Statuses = readonly (readonly [endpoint: string, status: EtcdStatus | string])[];

/** Waits for etcd. A new server is refused here if the prefix is wrong, before it writes or joins anything. */
export async function connectEtcd(
  world: World,
  options: ServerOptions & { readonly etcdServers: readonly string[] },
  isMember: boolean,
): Promise<ServerStore> {
  const { etcdServers: endpoints, etcdPrefix: prefix = defaults.etcdPrefix } = options;
  const tls = readTls(options);
  const admins = endpoints.map((endpoint) => [endpoint, createEtcdAdmin({ endpoint, tls })] as const);
  const askAll = (timeoutMs: number): Promise<Statuses> =>
    Promise.all(
      admins.map(async ([endpoint, admin]) => [
        endpoint,
        await admin.status({ signal: AbortSignal.timeout(timeoutMs) }).catch(messageOf),
      ]),
    );
  const statuses = await untilLeader(world, askAll, options.joinTimeout);
  const checksProgress = statuses.some(
    ([, status]) => typeof status === 'string' || reportsProgressEarly(status.version),
  );
  const etcd = createEtcdKv({ endpoints, tls, time: world.time, checksProgress });
  const kv = prefixedKv(etcd, utf8(prefix), [compactionKey]);
  const refuse = (problem: string | undefined): void => {
    if (problem) throw new CodedError('wrong-prefix', `use the prefix ${prefix} of ${endpoints.join()}: ${problem}`);
  };
  if (!isMember) refuse(prefixProblem(await readPrefix(kv), { founds: options.join.length === 0 }));
  const peerUrl = httpsUrl(memberAddresses(options).advertise);
  return {
    peerUrl,
    async open({ record, held }) {
      const founds = readNextStart(options.dataDir)?.type === 'found';
      refuse(await claimPrefix(kv, { founds, mark: clusterMark(held.current()) }));
      return {
        ports: {
          start: () => startEtcdMember({ ...world, kv }, { id: BigInt(record.id), name: record.name, peerUrl }),
        },
        metrics: createMetrics(),
        observe: () => undefined,
        measure: async (gauge) => addEtcd(gauge, await askAll(probeTimeoutMs)),
        async close() {
          etcd.close();
          for (const [, admin] of admins) admin.close();
        },
      };
    },
  };
}

function readTls({ etcdCafile, etcdCertfile, etcdKeyfile }: ServerOptions): EtcdClientTls {
  const [ca, cert, key] = [etcdCafile, etcdCertfile, etcdKeyfile].map((file) => file && readUserText(file));
  try {
    createSecureContext({ cert, key });
  } catch (cause) {
    const why = `they must hold a certificate and its key in PEM (${messageOf(cause)})`;
    throw new CodedError('bad-flag', `use --etcd-certfile and --etcd-keyfile: ${why}`, { cause });
  }
  if (ca !== undefined && !ca.includes('BEGIN CERTIFICATE'))
    throw new CodedError('bad-flag', `use --etcd-cafile: ${etcdCafile} holds no certificate in PEM`);
  return { ca: ca ?? '', cert, key };
}

async function untilLeader(
  { time, logger }: World,
  askAll: (timeoutMs: number) => Promise<Statuses>,
  limitMs: number,
): Promise<Statuses> {
  const deadlineMs = time.monotonic() + limitMs;
  for (let isFirst = true; ; isFirst = false) {
    const statuses = await askAll(connectTimeoutMs);
    if (statuses.some(([, status]) => typeof status !== 'string' && status.hasLeader)) return statuses;
    const why = statuses
      .map(([endpoint, status]) => `${endpoint}: ${typeof status === 'string' ? status : 'it has no leader'}`)
      .join('; ');
    if (time.monotonic() > deadlineMs)
      throw new CodedError(
        'no-etcd',
        `connect to etcd: ${why}. Check addresses and certificates with: etcdctl endpoint health`,
      );
    if (isFirst) logger.log('warn', 'waiting for etcd', { why });
    await sleep(time, 1000);
  }
}

function addEtcd(gauge: AddGauge, statuses: Statuses): void {
  const each = (read: (status: EtcdStatus) => number | boolean): readonly Reading[] =>
    statuses.flatMap(([endpoint, status]): Reading[] =>
      typeof status === 'string' ? [] : [[Number(read(status)), { endpoint }]],
    );
  const up = statuses.map(
    ([endpoint, status]): Reading => [Number(typeof status !== 'string' && status.hasLeader), { endpoint }],
  );
  gauge('etcd_up', 'Whether an address of --etcd-servers answers and has a leader.', up);
  gauge(
    'etcd_is_leader',
    'Whether that member of etcd leads.',
    each(({ isLeader }) => isLeader),
  );
  gauge(
    'etcd_size_bytes',
    'The size of its database.',
    each(({ sizeBytes }) => sizeBytes),
  );
  const has = (alarm: string) =>
    Number(statuses.some(([, status]) => typeof status !== 'string' && status.errors.join().includes(alarm)));
  gauge('store_alarm', 'Whether the store refuses work, by cause.', [
    [has('NOSPACE'), { type: 'no-space' }],
    [has('CORRUPT'), { type: 'corrupt' }],
  ]);
}
