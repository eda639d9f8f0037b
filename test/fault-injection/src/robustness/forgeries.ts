import type { ClientReport, Operation } from './report-format.ts';

type Clients = readonly ClientReport[];

/** One wrong answer in a true history. The checker must refuse it, or its acceptance proves nothing. */
export interface Forgery {
  readonly name: string;
  /** The checker's reason. */
  readonly refusal: RegExp;
  /** Undefined if the history has no answer to change. */
  forge(clients: Clients): Clients | undefined;
}

const replace = (clients: Clients, old: Operation, Output: Operation['Output']): Clients =>
  clients.map((client) => ({
    ...client,
    operations: client.operations.map((each) => (each === old ? { ...old, Output } : each)),
  }));

/** Answered reads, earliest first: the checker needs less time to refuse an early one. */
const readsOf = (clients: Clients): readonly Operation[] =>
  clients.flatMap(({ operations }) => operations.filter(({ Output }) => Output.Range)).sort((a, b) => a.Call - b.Call);

function loseEvent(clients: Clients): Clients | undefined {
  const withEvents = ({ Responses }: ClientReport['watches'][number]) => Responses.filter(({ Events }) => Events);
  const watch = clients.flatMap(({ watches }) => watches).find((each) => withEvents(each).length >= 3);
  if (!watch) return undefined;
  const lost = withEvents(watch)[1];
  const forged = { ...watch, Responses: watch.Responses.filter((each) => each !== lost) };
  return clients.map((client) => ({
    ...client,
    watches: client.watches.map((each) => (each === watch ? forged : each)),
  }));
}

/** A read gets the first answer for its key, though an earlier read has already returned a newer one. */
function staleRead(clients: Clients): Clients | undefined {
  const reads = readsOf(clients).filter(({ Input }) => Input.Range?.End === '' && Input.Range.Revision === 0);
  const versionOf = ({ Output }: Operation): number => Output.Range?.KVs[0]?.ModRevision ?? 0;
  for (const read of reads) {
    const [first, ...later] = reads.filter(
      ({ Input, Return }) => Input.Range?.Start === read.Input.Range?.Start && Return < read.Call,
    );
    if (first && later.some((each) => versionOf(each) > (first.Output.Revision ?? 0)))
      return replace(clients, read, first.Output);
  }
  return undefined;
}

function loseOldKey(clients: Clients): Clients | undefined {
  for (const read of readsOf(clients)) {
    const { Range, Revision = 0 } = read.Output;
    const asked = read.Input.Range?.Revision ?? 0;
    if (Range && Range.KVs.length > 0 && asked > 0 && asked < Revision)
      return replace(clients, read, { Revision, Range: { KVs: Range.KVs.slice(1), Count: Range.Count - 1 } });
  }
  return undefined;
}

export const forgeries: readonly Forgery[] = [
  { name: 'a lost watch event', refusal: /^watch: Failure: broke Reliable/, forge: loseEvent },
  { name: 'a stale read', refusal: /^linearization: Failure/, forge: staleRead },
  { name: 'a key missing at an old revision', refusal: /^serializable: Failure/, forge: loseOldKey },
];
