import { isStatus } from '@trireme/api-machinery';
import { hasCode, messageOf } from '@trireme/base';
import type { Evidence } from '@trireme/telemetry';
import type { Read, Reading } from '../reads.ts';
import { listed } from '../wording.ts';
import type { ClusterReader } from './cluster-reader.ts';

type ApiRead = Exclude<Read, { readonly type: 'pause' }>;

interface Outcome {
  readonly answer?: unknown;
  readonly problem?: string;
  /** The read has worked, but the nodes do not have the data. */
  readonly isNotKept?: boolean;
}

interface Answered<T> {
  readonly value: T;
  /** Reads that failed: 'nodes (forbidden)'. */
  readonly unread: readonly string[];
  /** Reads that succeeded: 'events'. */
  readonly checked: readonly string[];
  /** Evidence that the nodes did not give, with the reason. */
  readonly unchecked: readonly string[];
}

/** Runs computations that read the cluster. Each read is sent once, so all of them see the same answers. */
export function createAnswers(
  reader: ClusterReader,
  pause?: () => Promise<void>,
): <T>(reading: Reading<T>) => Promise<Answered<T>> {
  const snapshot = new Map<string, Promise<Outcome>>();
  const once = (read: ApiRead): Promise<Outcome> => {
    const key = JSON.stringify(read);
    const outcome =
      snapshot.get(key) ??
      perform(reader, read).then(
        (answer) => ({ answer }),
        (error: unknown) =>
          read.type === 'get' && isStatus(error, 'NotFound')
            ? { answer: 'absent' }
            : {
                problem: isStatus(error, 'Forbidden') ? 'forbidden' : messageOf(error),
                isNotKept: hasCode(error, 'not-kept'),
              },
      );
    snapshot.set(key, outcome);
    return outcome;
  };
  return async (reading) => {
    const [unread, checked, unchecked] = [new Set<string>(), new Set<string>(), new Set<string>()];
    const answer = async (read: ApiRead): Promise<unknown> => {
      const outcome = await once(read);
      if (read.type === 'list' && read.part === 'hint') return outcome.answer;
      const { problem, isNotKept } = outcome;
      const gaps =
        problem !== undefined ? [problem] : read.type === 'evidence' ? gapsOf(outcome.answer as Evidence) : [];
      if (gaps.length === 0 && read.type !== 'resources') checked.add(subjectOf(read));
      const isEvidence = isNotKept || read.type === 'evidence' || read.type === 'kept-log';
      // Few nodes tell what listens, and the findings say where that is unknown.
      for (const gap of read.type === 'listeners' ? [] : gaps)
        (isEvidence ? unchecked : unread).add(`${titleOf(read)} (${gap})`);
      return outcome.answer;
    };
    let step = reading.next();
    while (!step.done) {
      const answered = step.value.type === 'pause' ? undefined : await answer(step.value);
      await pause?.();
      step = reading.next(answered);
    }
    return { value: step.value, unread: [...unread], checked: [...checked], unchecked: [...unchecked] };
  };
}

async function perform(reader: ClusterReader, read: ApiRead): Promise<unknown> {
  switch (read.type) {
    case 'get':
      return await reader.get(read.ref, read);
    case 'list':
      return await reader.list(read);
    case 'log':
      return await reader.log(read);
    case 'kept-log':
      return await reader.keptLog(read);
    case 'evidence':
      return await reader.evidence(read);
    case 'listeners':
      return await reader.listeners(read);
    case 'resources':
      return await reader.resources();
  }
}

/** Nodes with the same reason share a text. */
function gapsOf({ unread }: Evidence): readonly string[] {
  return [...Map.groupBy(unread, ({ message }) => message)].map(
    ([message, all]) =>
      `${listed(
        all.map(({ node }) => node),
        3,
      )}: ${message}`,
  );
}

function subjectOf(read: ApiRead): string {
  if (read.type === 'evidence')
    return read.kind === 'Pod' ? 'kills, throttling, mounts and lookups' : 'answers and served certificates';
  if (read.type === 'kept-log') return 'logs of deleted pods';
  if ('ref' in read && read.ref.kind === 'Secret') return 'secrets without their values';
  if (read.type === 'resources') return 'the list of kinds';
  return 'ref' in read ? read.ref.resource : `pods/${read.type}`;
}

function titleOf(read: ApiRead): string {
  return `${'ref' in read ? read.ref.resource : subjectOf(read)}${'ref' in read && read.ref.namespaced && !read.namespace ? ' of all namespaces' : ''}`;
}

/** Joins the gaps of several answers that differ only in their node. */
export function joinNodes(gaps: readonly string[]): readonly string[] {
  const node = /(?<= \()[\w.-]+(?=: )/;
  return [...Map.groupBy(gaps, (gap) => gap.replace(node, '')).values()].map((same) =>
    (same[0] ?? '').replace(
      node,
      listed(
        same.flatMap((gap) => node.exec(gap)?.[0] ?? []),
        3,
      ),
    ),
  );
}
