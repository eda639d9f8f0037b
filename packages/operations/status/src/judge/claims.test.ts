import { hourMs } from '@trireme/base';
import { replicatedDriver } from '@trireme/rules/volumes';
import type { PersistentVolume } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import { claimStatusesOf, nodeCopiesOf } from '../claim-status.ts';
import type { ClusterFacts } from '../cluster-status.ts';
import { parseScrape } from '../scrape.ts';
import { checkClaims } from './claims.ts';

const nowMs = 1000 * hourMs;
const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: ['m1'] }];
const volume = (name: string, createdAtMs = 0, phase = 'Bound') =>
  ({
    metadata: {
      name: `pvc-${name}`,
      creationTimestamp: new Date(createdAtMs).toISOString(),
      annotations: { 'pv.kubernetes.io/provisioned-by': 'trireme.dev/local-path' },
    },
    spec: {
      claimRef: { namespace: 'shop', name },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    },
    status: { phase },
  }) as unknown as PersistentVolume;
const copies = [
  { node: 'a', id: 1 },
  { node: 'm1', id: 2, state: { isPrimary: true } },
];
const record = JSON.stringify({ port: 17_000, serial: 1, revision: 1, phase: 'ready', copies, retired: [] });
const replicated = (volumeMode: string) =>
  ({
    metadata: { name: 'pvc-db', annotations: { 'trireme.dev/replicas': record } },
    spec: { volumeMode, csi: { driver: replicatedDriver }, claimRef: { namespace: 'shop', name: 'db' } },
    status: { phase: 'Bound' },
  }) as unknown as PersistentVolume;
const copied = (hoursAgo: number, labels = ',volume="pvc-db"') =>
  `trireme_volume_backup_last_success_timestamp_seconds{claim="shop/db"${labels}} ${(nowMs - hoursAgo * hourMs) / 1000}\n`;
const mixed = (reason: string) => `${copied(1)}trireme_volume_backup_in_use{claim="shop/db",reason="${reason}"} 1`;
const problem = (reason: string) => `${copied(7)}trireme_volume_backup_problem{claim="shop/db",reason="${reason}"} 1\n`;

interface Case extends Partial<ClusterFacts> {
  /** Absent: the node does not answer. */
  readonly metrics?: string;
  readonly volumes?: readonly PersistentVolume[];
  readonly backup?: object;
}

function findings({ metrics, volumes = [volume('db')], backup, ...rest }: Case): string {
  const claims = claimStatusesOf(volumes, () =>
    metrics === undefined ? undefined : nodeCopiesOf(parseScrape(metrics)),
  );
  const members = [{ health: { backup: { intervalMs: 6 * hourMs, lastCopyMs: nowMs, ...backup } } }];
  const facts = { members, nodes: [], claims, ...rest } as unknown as ClusterFacts;
  return checkClaims(facts, nowMs)
    .map(({ level, message }) => `${level}: ${message}`)
    .join('\n');
}

const noRepository = { metrics: '', backup: { lastCopyMs: undefined } };

it.each<[string, Case, RegExp]>([
  [
    'an existing etcd, which can have no repository',
    { members: [{ health: { etcd: [], backup: { intervalMs: 0 } } }] as unknown as ClusterFacts['members'] },
    /^unmeasured: The copies of the claim shop\/db \(on an existing etcd/,
  ],
  ['a recent copy', { metrics: copied(7) }, /^$/],
  ['a recent copy on a node of 0.3', { metrics: copied(7, '') }, /^$/],
  ['writes during a copy without a pause', { metrics: mixed('not-paused') }, /^note: .* one instant.* dump/],
  ['a pause that was too short', { metrics: mixed('too-busy') }, /^warning: .* one instant.*backup-pause/],
  ['no room for a stage', { metrics: mixed('no-room') }, /^warning: .* one instant.* lacks room/],
  ['another cause of a mixed copy', { metrics: mixed('other') }, /^warning: .* one instant.*save-claim/],
  ['a command that fails', { metrics: problem('annotation') }, /^warning: A backup command/],
  ['an old copy', { metrics: copied(13) }, /^warning: .* late: .* 13h.* old.*save-claim shop\/db$/],
  ['a copy from the future', { metrics: copied(-13) }, /^warning/],
  ['no copy', { metrics: copied(1000) }, /^warning: .* there is no whole copy/],
  ['a mount inside', { metrics: problem('mount') }, /^warning: .* lack a file system that is mounted inside/],
  ['a failure', { metrics: problem('failing') }, /^warning: .* fail: .* 7h/],
  ['a failure of a later release', { metrics: problem('other') }, /^warning: .* fail/],
  ['an unreadable file', { metrics: problem('incomplete') }, /^warning: .* incomplete, as m1 cannot read/],
  ['a copy that takes too long', { metrics: problem('too-slow') }, /^warning: .* did not end in time/],
  ['a directory made by hand', { metrics: problem('not-restored') }, /^warning: .*restore-claim shop\/db/],
  [
    'an old copy of a replicated claim',
    { metrics: copied(13), volumes: [replicated('Filesystem')] },
    /^warning: .* late/,
  ],
  ['a raw block device', { metrics: '', volumes: [replicated('Block')] }, /^note: There is no backup .* raw block/],
  ['a silent node', {}, /^unmeasured: .*no report from m1/],
  ['a node that does not copy the claim', { metrics: '' }, /^unmeasured/],
  ["the copy of the claim's former volume", { metrics: copied(1, ',volume="pvc-former"') }, /^unmeasured/],
  ['a new claim', { metrics: '', volumes: [volume('db', nowMs - 60_000)] }, /^note: There is no copy/],
  ['no list of volumes', { claimsProblem: 'status 403' }, /^unmeasured: .*status 403/],
  ['no word from a member', { metrics: copied(1), members: [] }, /^unmeasured/],
  ['no repository', noRepository, /^warning: .*shop\/db .* no repository/],
  ['no repository in a cluster of up', { ...noRepository, runtime: 'containerd' }, /^note: .* no repository/],
  ['no repository and no bound claim', { ...noRepository, volumes: [volume('db', 0, 'Released')] }, /^$/],
  ['a short interval', { metrics: `${copied(1)}trireme_volume_backup_interval_seconds 60` }, /^warning: .* late/],
  [
    'many claims',
    { volumes: Array.from({ length: 500 }, (_, at) => volume(`c${at}`)) },
    /^.{50,200} 495 more .{9,50}$/,
  ],
])('judges %s', (_, facts, expected) => expect(findings(facts)).toMatch(expected));
