import type { PlantedBug } from './plant.ts';

export const readBugs: readonly PlantedBug[] = [
  {
    name: 'read-without-round',
    breaks: 'a deposed leader answers reads',
    edits: [
      {
        file: 'raft/read-index.ts',
        find: 'const confirmed = quorumIndex(node.config, (id) => (id === node.id ? node.readRound : (node.readAcks.get(id) ?? 0)));',
        replace:
          'const confirmed = node.config.voters.length > 0 ? node.readRound : quorumIndex(node.config, () => 0);',
      },
    ],
  },
  {
    name: 'read-before-first-commit',
    breaks: 'a new leader answers reads before it knows the commit index',
    edits: [
      {
        file: 'raft/read-index.ts',
        find: 'if (!node.log.matches(node.log.committed, node.term)) node.earlyReads.push(request);',
        replace: 'if (node.log.committed < 0) node.earlyReads.push(request);',
      },
    ],
  },
  {
    name: 'read-before-applied',
    breaks: 'a read is answered before the replica has applied its index',
    edits: [
      {
        file: 'member/reads/read-barrier.ts',
        find: 'if (batch.index === undefined || batch.index > applied) continue;',
        replace: 'if (batch.index === undefined || applied < 0) continue;',
      },
    ],
  },
  {
    name: 'lease-promise-forgotten',
    breaks: 'a member votes in a newer term while the leader may still use its lease (found in this store)',
    edits: [
      {
        file: 'raft/node.ts',
        find: 'node.term = term;\n    node.vote = noMember;',
        replace: 'node.term = term;\n    node.vote = noMember;\n    Object.assign(node, { promisedTicks: 0 });',
      },
    ],
  },
  {
    name: 'lease-outlasts-promise',
    breaks: 'a leader uses its lease for longer than the others wait',
    edits: [
      {
        file: 'member/options.ts',
        find: 'Math.floor((electionTicks - 1) * tickMs * 0.8)',
        replace: 'Math.floor((electionTicks - 1) * tickMs * 1.6)',
      },
    ],
  },
  {
    name: 'lease-after-handover',
    breaks: 'a leader uses its lease after it has transferred leadership',
    edits: [
      {
        file: 'raft/read-index.ts',
        find: 'if (node.options.leaseMs === 0 || node.transferee !== noMember || node.handedOver) return false;',
        replace: 'if (node.options.leaseMs === 0 || node.transferee === node.id) return false;',
      },
    ],
  },
  {
    name: 'watch-skips-at-compaction',
    breaks: 'a watch from a compacted revision skips events without an error',
    edits: [
      {
        file: 'mvcc/watch.ts',
        find: 'if (this.#next < space.compactRevision) {',
        replace:
          'this.#next = Math.max(this.#next, space.compactRevision);\n    if (this.#next < space.compactRevision) {',
      },
    ],
  },
  {
    name: 'watch-late-after-snapshot',
    breaks: 'a watch misses the first change after a snapshot',
    edits: [
      {
        file: 'mvcc/watch.ts',
        find: 'this.#next = Math.max(this.#next, told + 1);',
        replace: 'this.#next = Math.max(this.#next, told + 2);',
      },
    ],
  },
  {
    name: 'watch-tells-twice',
    breaks: 'a watch from a future revision returns earlier events',
    edits: [
      {
        file: 'mvcc/watch.ts',
        find: 'if (!this.#synced || revision < this.#next) return;',
        replace: 'if (!this.#synced) return;',
      },
    ],
  },
  {
    name: 'watch-loses-its-beginning',
    breaks: 'a watch from the newest revision misses that revision',
    edits: [
      {
        file: 'mvcc/watch.ts',
        find: 'this.#synced = this.#next > newest;',
        replace: 'this.#synced = this.#next >= newest;',
      },
    ],
  },
  {
    name: 'progress-too-early',
    breaks: 'progress is sent while events are still missing',
    edits: [
      {
        file: 'mvcc/watch.ts',
        find: 'if (!this.#progressWanted || !this.#synced || this.isAhead) return undefined;',
        replace: 'if (!this.#progressWanted || this.isAhead) return undefined;',
      },
      {
        file: 'mvcc/watch.ts',
        find: 'const response = this.#takeBuffer() ?? this.#readHistory();',
        replace: 'const response = this.#progressWanted ? undefined : (this.#takeBuffer() ?? this.#readHistory());',
      },
    ],
  },
];
