import type { Edit, PlantedBug } from './plant.ts';

const decide = 'packages/api/rules/src/volumes/decide-replicas.ts';
const arbiter = 'packages/control-plane/server/src/replicas/replica-arbiter.ts';
const facts = 'packages/node/replication/src/copy-facts.ts';
const steps = 'packages/node/replication/src/next-step.ts';
const worker = 'packages/node/replication/src/host/copy-worker.ts';
/** Mistakes in the commands for DRBD, and in the controller, are planted in their stand-ins. */
const standIn = (name: string): string => `test/simulation/src/replicas/${name}.ts`;

function bug(name: string, breaks: string, ...changes: readonly (readonly [string, string, string])[]): PlantedBug {
  const edits = changes.map(([file, find, replace]): Edit => ({ file, find, replace }));
  return { name, breaks, directory: '.', edits };
}

/** Each removes one safeguard of replicated volumes. */
export const replicaBugs: readonly PlantedBug[] = [
  bug('started-copy-counts', 'a copy that missed writes while its disk had failed marks its peer', [
    facts,
    "isConfirmed && device?.disk === 'UpToDate'",
    "device?.disk === 'UpToDate' || device?.disk === 'Consistent'",
  ]),
  bug('up-to-date-counts', "DRBD's state UpToDate is taken as a proof", [facts, 'return isConfirmed && ', 'return ']),
  bug('short-meeting-counts', 'a secondary trusts a connection that its primary has left', [
    steps,
    'facts.pairedMs >= noticeMs',
    'true',
  ]),
  bug('handler-gives-up', 'the handler answers "peer unreachable"', [standIn('simulate'), 'if (isGranted) ', '']),
  bug('resume-without-consent', 'a frozen primary does not wait for the store', [
    steps,
    "mayWriteAlone ? { type: 'resume' } : undefined",
    "{ type: 'resume' }",
  ]),
  bug('loser-stays-frozen', 'the primary that lost the vote is never released', [
    steps,
    'if (mustAbort(facts, device))',
    'if (false)',
  ]),
  bug('thaw-before-kill', "the loser's pod sees its held write succeed", [
    standIn('copy-devices'),
    'if (machine.pod) machine.pod.process = undefined;',
    '',
  ]),
  bug('no-freeze-without-disk', '`on-no-data-accessible io-error`', [
    standIn('device'),
    'lacksData(next) && !lacksData(old)',
    'false',
  ]),
  bug('promotion-not-retried', 'a promotion that failed is the last', [
    worker,
    'sinceMs < repeatMs ? this.#last.count : 0;',
    "sinceMs < repeatMs ? this.#last.count : 0; if (step.type === 'promote' && this.#last?.type === 'promote') return { afterMs: lookMs };",
  ]),
  bug('outdated-copy-votes', 'an outdated copy sets and removes marks', [
    decide,
    '!peer || isOutdated(own) || ',
    '!peer || ',
  ]),
  bug('no-compare-and-swap', 'the last write of the record wins', [
    standIn('object-store'),
    'volume.metadata.resourceVersion !== this.volume.metadata.resourceVersion',
    'false',
  ]),
  bug('consent-keeps-serial', 'a late report removes the mark after a consent', [
    decide,
    'change || mayWriteAlone ?',
    'change ?',
  ]),
  bug('replace-in-one-step', 'a copy is retired while it can still receive writes', [
    decide,
    'if (!report.standsAlone) return undefined;',
    '',
  ]),
  bug('create-without-order', 'a node creates a missing copy again', [steps, " && copy.order === 'create'", '']),
  bug('delete-unlisted-copy', 'a node deletes a copy that the record does not name', [
    steps,
    'if (isStray || (',
    "if (isStray && id !== undefined) return { type: 'remove' }; if (isStray || (",
  ]),
  bug('restored-record-trusted', 'a leap of the revision is ignored', [decide, 'if (distance > leap)', 'if (false)']),
  bug('one-node-confirms', 'one node ends the doubt about a restored record', [
    decide,
    'record.copies.every(({ node }) => confirmedBy.includes(node))',
    'true',
  ]),
  bug('saved-record-ignored', 'a restored store does not learn from the nodes', [
    decide,
    'newestOf(stored, facts), facts',
    'stored, facts',
  ]),
  bug('takeover-at-once', 'the peer does not wait until the old pod is killed', [
    facts,
    'noticeMs + fencingTimes.extendedKillMs',
    'noticeMs',
  ]),
  bug('restart-ends-the-wait', 'a new agent takes over at once', [
    worker,
    'mounts.length > 0 ? never',
    'mounts.length >= 0 ? never',
  ]),
  bug('slow-takeover', 'the peer waits for a minute', [facts, 'noticeMs + fencingTimes.extendedKillMs', '60_000']),
  bug('silent-primary-stays', 'the node of the new pod does not disconnect the pair', [
    steps,
    'if (takesOver && ',
    'if (false && ',
  ]),
  bug('format-blocks-the-worker', 'nothing thaws a device that froze under mkfs', [
    worker,
    "step?.type === 'format'",
    'false',
  ]),
  bug('pod-holds-failed-disk', 'the pod on the only good copy keeps its disk from being tried again', [
    standIn('pods'),
    ' || holdsFailedDisk',
    '',
  ]),
  bug('pod-needs-the-store', 'a healthy pair does not keep its pod running', [
    'packages/node/replication/src/host/replicated-volumes.ts',
    '.filter(isWritable)',
    '.filter(() => false)',
  ]),
  bug('each-report-is-saved', 'an unchanged record is written again', [
    arbiter,
    'await save(client, volume, record);',
    'await client.resource(persistentvolumes).update(withReplicas(volume, record));',
  ]),
];
