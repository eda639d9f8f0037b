import { dayMs } from '@trireme/base';
import { volumeWith } from '@trireme/rules/testing';
import { expect, it } from 'vitest';
import type { ClusterFacts, MemberStatus, NodeStatus } from '../cluster-status.ts';
import { type BackupHealth, healthOf, type MemberHealth } from '../member-health.ts';
import { replicatedStatusesOf } from '../replicated-status.ts';
import { parseScrape } from '../scrape.ts';
import { judge } from './judge.ts';

const nowMs = 1000 * dayMs;
const gib = 2 ** 30;
const inDays = (days: number) => [{ name: 'any', atMs: nowMs + days * dayMs }];
const backup: BackupHealth = { intervalMs: dayMs, lastMs: nowMs - 1000, failedSaves: 0, failedCopies: 0 };
type MemberChange = Partial<Omit<MemberStatus, 'health'>> & { readonly health?: Partial<MemberHealth> | null };
const silent: MemberChange = {
  state: 'silent',
  leader: false,
  hasMajority: undefined,
  health: null,
  problem: 'refused',
};

/** A healthy cluster whose first member leads and hears all but `unheard`, with a change for each member. */
function cluster(changes: readonly MemberChange[], rest: Partial<ClusterFacts> = {}, unheard = ''): ClusterFacts {
  const known = changes.map(({ isLearner }, at) => {
    const name = `s${at + 1}`;
    return { id: name, name, peerUrl: '', isLearner, isReachable: !unheard.includes(name) };
  });
  const healthy: MemberHealth = {
    ...{ members: known, startedAtMs: 0, disk: { freeBytes: 50 * gib, sizeBytes: 100 * gib }, fsyncMs: 3, backup },
    ...{ alarms: [], cas: inDays(3000), certificates: inDays(300) },
  };
  const members = changes.map(({ health, ...change }, at): MemberStatus => {
    const name = `s${at + 1}`;
    const state = { state: 'ready', leader: at === 0, hasMajority: true, clockOffsetMs: 0, version: '0.3.0' } as const;
    return {
      ordinal: at + 1,
      id: name,
      name,
      address: '',
      ...state,
      ...change,
      health: health === null ? undefined : { ...healthy, ...health },
    };
  });
  return { name: 'c', server: '', members, nodes: [], processes: [], ...rest };
}

const third = (change: MemberChange, unheard = '') => cluster([{}, {}, change], {}, unheard);
const all = (change: MemberChange, rest = {}) => cluster([change, change, change], rest);
const backups = (change: Partial<BackupHealth>) => third({ health: { backup: { ...backup, ...change } } });
const repository = { sinceMs: 0, rehearsedMs: nowMs - 3 * dayMs, rehearsalDueMs: nowMs + 4 * dayMs };
const copying = (change: Partial<BackupHealth>) => backups({ lastCopyMs: nowMs, repository, ...change });
const paused = (agoMs: number): MemberChange => {
  const ends = `{end="from"} 1\ntrireme_store_pause_timestamp_seconds{end="until"} ${(nowMs - agoMs) / 1000}`;
  const scrape = parseScrape(`trireme_store_has_majority 1\ntrireme_store_pause_timestamp_seconds${ends}\n`);
  return { health: { pause: healthOf(scrape)?.pause } };
};
const onEtcd = (isUp: boolean): MemberChange => ({
  leader: false,
  health: { fsyncMs: undefined, etcd: [{ endpoint: 'e1', isUp, isLeader: isUp }] },
});
const withNode = (change: Partial<NodeStatus>) => {
  const measured = {
    version: '0.3.0',
    hasDiskPressure: false,
    clockOffsetMs: 0,
    certificateExpiresMs: nowMs + 99 * dayMs,
  };
  return all({}, { nodes: [{ name: 'n1', ready: true, address: 'a', podCidr: '', ...measured, ...change }] });
};

it.each<[string, ClusterFacts, string, RegExp?]>([
  ['three members and a node', withNode({}), 'healthy'],
  ['one member', cluster([{}]), 'healthy', /one member/],
  ['an only server after a pause', cluster([paused(dayMs / 2)]), 'healthy', /no writes from .* from a snapshot/],
  ['an only server long after a pause', cluster([paused(2 * dayMs)]), 'healthy', /^[^\n]*one member[^\n]*$/],
  ['one of three after a pause', third(paused(0)), 'healthy'],
  [
    'a repository that has not answered since the start',
    all({ health: { backup: { ...backup, lastCopyMs: nowMs, repository, isUnchecked: true } } }),
    'partly-measured',
    /not answered since the start/,
  ],
  ['a learner', cluster([{}, { isLearner: true }]), 'healthy', /one member.*\n.*without a vote: s2/],
  ['two members', cluster([{}, {}]), 'at-risk', /Add a third/],
  ['one of three down', third(silent, 's3'), 'at-risk', /s3. One more failure costs the majority/],
  ['one of five down', cluster([{}, {}, {}, {}, silent], {}, 's5'), 'at-risk', /survives 1 more/],
  ['a member that the leader does not hear', third({}, 's3'), 'at-risk', /cut off: s3/],
  ['a member that cannot read', third({ hasMajority: false }), 'at-risk', /^No majority[^\n]*through s3[^\n]*$/],
  ['a member that cannot read, and is not heard', third({ hasMajority: false }, 's3'), 'at-risk', /cut off: s3/],
  [
    'a leader whose read was too slow',
    cluster([{ hasMajority: false }, {}, {}]),
    'at-risk',
    /^No majority confirmed a read through s1[^\n]*--member s1$/,
  ],
  ['a member that only this machine cannot reach', third(silent), 'partly-measured', /of s3 \(refused\)/],
  [
    'a last member that still leads',
    cluster([{ hasMajority: false }, silent, silent]),
    'failed',
    /no majority.*Start s2, s3.*recover/,
  ],
  ['members that cannot reach each other', all({ hasMajority: false }), 'failed', /peer port/],
  [
    'an overloaded member',
    cluster([{ hasMajority: false, health: null, problem: 'no answer within 5s' }]),
    'failed',
    /^It is unknown whether the cluster has a majority: s1 .*no answer within 5s/,
  ],
  ['two leaders', third({ leader: true }), 'failed', /Several members lead: s1, s3/],
  ['no answer', all(silent, { nodesProblem: 'refused' }), 'failed', /No member answers \(refused\)/],
  ['a user who is no administrator', all(silent), 'failed', /administrator's certificate/],
  ['members that start', all({ state: 'starting' }), 'failed', /No member is ready/],
  [
    'older members',
    all({ health: null, version: '0.1 or 0.2' }),
    'partly-measured',
    /s1, s2, s3 \(release 0.1 or 0.2\)/,
  ],
  ['older members, one down', cluster([{ health: null }, { health: null }, silent]), 'at-risk', /One more failure/],
  [
    'an unknown number of members',
    cluster([{ health: null }], { isMemberListPartial: true }),
    'partly-measured',
    /How many/,
  ],
  [
    'a filling disk',
    third({ health: { disk: { freeBytes: 9 * gib, sizeBytes: 100 * gib } } }),
    'at-risk',
    /s3 is filling/,
  ],
  ['a small disk', third({ health: { disk: { freeBytes: gib, sizeBytes: 4 * gib } } }), 'at-risk', /s3 is filling/],
  ['the disk of up', all({}, { freeDiskBytes: 3 * gib }), 'at-risk', /Only 3.0 GiB of disk space are free/],
  ['two servers on etcd', cluster([onEtcd(true), onEtcd(true)]), 'partly-measured', /^The disks[^\n]*of etcd[^\n]*$/],
  ['one server of three on etcd', cluster([onEtcd(true), silent, silent]), 'at-risk', /cut off: s2, s3. Start/],
  ['a member of etcd down', cluster([onEtcd(false)]), 'at-risk', /etcd are down or cut off: e1/],
  ['etcd without a majority', cluster([{ ...onEtcd(false), hasMajority: false }]), 'failed', /etcd has no majority/],
  ['a slow disk', third({ health: { fsyncMs: 240 } }), 'at-risk', /s3 is slow.*240 ms/],
  ['too few syncs', third({ health: { fsyncMs: undefined } }), 'partly-measured', /disk speed of s3/],
  ['an alarm', all({ health: { alarms: ['no-space'] } }), 'at-risk', /alarm no-space/],
  ['a repair', third({ health: { repairedAtMs: nowMs - 60_000 } }), 'at-risk', /s3 was damaged.*1m\S* ago/],
  ['an old repair', third({ health: { repairedAtMs: nowMs - 2 * dayMs } }), 'healthy', /^$/],
  ['a store near its quota', all({ health: { quota: { usedBytes: 9, limitBytes: 10 } } }), 'at-risk', /quota/],
  ['a fast member', third({ clockOffsetMs: 600_000 }), 'at-risk', /^The clock of member s3 is 10m\S* ahead[^\n]*$/],
  ['a stray copy', withNode({ strayCopies: ['/pvc-1'] }), 'at-risk', /n1 has copies .* \/pvc-1\./],
  [
    'no good copy',
    { ...withNode({}), replicated: replicatedStatusesOf([volumeWith([])], []) },
    'at-risk',
    /shop\/db has no copies/,
  ],
  ['data without a volume', withNode({ strayVolumes: ['/pvc-1'] }), 'at-risk', /n1 has data that no .* \/pvc-1\./],
  ['a slow node', withNode({ clockOffsetMs: -60_000 }), 'at-risk', /node n1 is \S+ behind/],
  ['a wrong laptop', all({ clockOffsetMs: 60_000 }), 'healthy', /this machine is \S+ behind/],
  ['an expiring CA', all({ health: { cas: inDays(100) } }), 'at-risk', /^A CA[^\n]*100 days[^\n]*rotate-ca$/],
  ["a member's certificate", third({ health: { certificates: inDays(20) } }), 'at-risk', /s3 expires in 20 days/],
  ["a node's certificate", withNode({ certificateExpiresMs: nowMs - 3 * dayMs }), 'at-risk', /n1 expired 3 days ago/],
  [
    'an expiring kubeconfig',
    all({}, { kubeconfig: { file: 'k', expiresMs: nowMs + 5 * dayMs } }),
    'at-risk',
    /in k expires/,
  ],
  ['an old backup', backups({ lastMs: nowMs - 3 * dayMs }), 'at-risk', /s3 are late.*3 days old/],
  ['a failing backup', backups({ lastMs: 0, failedSaves: 1 }), 'at-risk', /s3 fail: there is none/],
  ['a failure that has passed', backups({ failedSaves: 1 }), 'healthy'],
  ['a failing copy', backups({ lastCopyMs: 0, failedCopies: 2 }), 'at-risk', /repository/],
  [
    'a new cluster',
    all({ health: { startedAtMs: nowMs, backup: { ...backup, lastMs: 0 } } }),
    'healthy',
    /no recent backup yet/,
  ],
  ['a rehearsal', copying({}), 'healthy', /passed 3 days ago/],
  ['a failed rehearsal', copying({ problems: [{ step: 'rehearse', cause: 'damaged' }] }), 'at-risk', /failed.*damaged/],
  ['an overdue rehearsal', copying({ repository: { ...repository, rehearsalDueMs: 0 } }), 'at-risk', /overdue/],
  ['an unknown rehearsal', copying({ repository: undefined }), 'partly-measured', /can be restored/],
  [
    'a new repository',
    copying({ lastCopyMs: 0, repository: { sinceMs: nowMs, rehearsedMs: 0, rehearsalDueMs: nowMs } }),
    'healthy',
    /first rehearsal/,
  ],
  [
    'a missing repository',
    copying({ problems: [{ step: 'open', cause: 'find it' }] }),
    'at-risk',
    /s3.*cannot find it/,
  ],
  ['no schedule', all({ health: { backup: { ...backup, intervalMs: 0 } } }), 'healthy', /backups are off/],
  ['a member that is behind', third({ version: '0.1 or 0.2' }), 'at-risk', /0.3.0 on s1, s2; 0.1 or 0.2 on s3/],
  ['an upgrade that is not final', all({ isFinalized: false }), 'at-risk', /upgrade --finalize/],
  ['a node that is behind', withNode({ version: '0.2.9' }), 'at-risk', /upgrade is unfinished/],
  [
    'a node that is not Ready',
    withNode({ ready: false, problem: 'No\nruntime.' }),
    'at-risk',
    /n1 is not Ready \(No runtime\)/,
  ],
  ['disk pressure', withNode({ hasDiskPressure: true }), 'at-risk', /evict pods/],
  ['a silent kubelet', withNode({ problem: '503' }), 'partly-measured', /certificates of n1 \(503\)/],
  ['a failed list of pods', all({}, { podsProblem: '403' }), 'partly-measured', /pods: they cannot be listed \(403\)/],
  ['a member without a clock', third({ clockOffsetMs: undefined }), 'partly-measured', /clocks of s3/],
  ['a member that reads but is not ready', third({ state: 'starting' }), 'at-risk', /Not ready: s3/],
  ['metrics without health', third({ health: null }), 'partly-measured', /s3 \(the metrics lack them\)/],
  [
    'a missing metric',
    third({ health: healthOf(parseScrape('trireme_store_has_majority 1\ntrireme_store_alarm NaN\n')) ?? null }),
    'partly-measured',
    /s3 \(the metrics lack trireme_ca_expiry.*trireme_store_alarm/,
  ],
  ['a refused read', third({ hasMajority: undefined, readProblem: '403' }), 'partly-measured', /majority of s3 \(403/],
  ['only refused reads', all({ hasMajority: undefined, readProblem: '403' }), 'failed', /^It is unknown.*403/],
  ['a member that was not asked', { ...all({}), members: all({}).members.slice(0, 1) }, 'partly-measured', /of s2, s3/],
  ['a node without conditions', withNode({ hasDiskPressure: undefined }), 'partly-measured', /free space of n1/],
  [
    'another kubelet',
    withNode({ isForeign: true, version: 'v1.37.3', clockOffsetMs: undefined }),
    'partly-measured',
    /^The clocks of n1 \(another kubelet[^\n]*$/,
  ],
  ['an unreadable kubeconfig', all({}, { kubeconfig: { file: 'k', problem: 'EACCES' } }), 'partly-measured', /EACCES/],
  [
    'controllers that keep ending',
    all({}, { processes: [{ name: 'controllers', state: 'waiting', restarts: 4, lastEnd: 'exit 1' }] }),
    'at-risk',
    /controllers keeps ending \(exit 1\)/,
  ],
  ['a failed list of nodes', all({}, { nodesProblem: '403' }), 'partly-measured', /cannot be listed \(403\)/],
])('judges %s', (_, facts, wanted, text = /^$/) => {
  const { verdict, findings } = judge(facts, nowMs);
  expect(findings.map(({ message }) => message).join('\n')).toMatch(text);
  expect(verdict).toBe(wanted);
});

it.each([
  ['the keeper has ended and a server runs', 'dead', 'running', 'at-risk'],
  ['the standby is taking over', 'waiting', 'running', 'healthy'],
  ['nothing runs', 'dead', 'dead', 'healthy'],
] as const)('warns if processes run without a keeper: %s', (_, keeper, server, wanted) => {
  const processes = [
    { name: 'up', state: keeper, restarts: 0 },
    { name: 'server-1', state: server, restarts: 0 },
  ];
  expect(judge(all({}, { processes }), nowMs).verdict).toBe(wanted);
});
