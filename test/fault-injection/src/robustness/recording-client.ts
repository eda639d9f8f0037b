import { messageOf, utf8 } from '@trireme/base';
import {
  type CallOptions,
  type Kv,
  type LeaseId,
  prefixEnd,
  type RangeRequest,
  type RangeResponse,
  type Revision,
  type TxnRequest,
  type TxnResponse,
  type WatchResponse,
} from '@trireme/ports';
import { within } from '../runner/deadline.ts';
import {
  type ClientReport,
  type Input,
  type Operation,
  type Output,
  rangeInput,
  rangeOutput,
  reportEvent,
  txnInput,
  txnOutput,
  type Watch,
  type WatchAnswer,
} from './report-format.ts';

/** Makes one call at a time, and records each with its answer or error. Watches run beside the calls. */
export interface RecordingClient {
  readonly report: ClientReport;
  range(request: RangeRequest): Promise<RangeResponse>;
  txn(request: TxnRequest): Promise<TxnResponse>;
  grant(): Promise<LeaseId>;
  revoke(id: LeaseId): Promise<void>;
  compact(revision: Revision): Promise<void>;
  /**
   * Watches until `isDone`, which is asked at intervals with the last revision delivered. Returns the revision to resume
   * at, which is the compacted one if that ended the watch.
   */
  watch(request: Watch['Request'], isDone: (delivered: Revision) => boolean): Promise<Revision>;
}

const giveUpMs = 3_000;
const progressMs = 300;
/** The checker's leases never expire. */
const leaseSeconds = 7_200;
/** The port gives no revision for calls on leases. A wrong effect shows in the next read and in watches. */
const applied = (): Output => ({ Persisted: true });

let lastNs = 0;
let lastId = 0;

/** Always increases, as the checker requires. */
function nowNs(): number {
  lastNs = Math.max(Math.round(performance.now() * 1e6), lastNs + 1);
  return lastNs;
}

export function createRecordingClient(kv: Kv): RecordingClient {
  const operations: Operation[] = [];
  const watches: Watch[] = [];
  let ClientId = ++lastId;
  const record = async <Answer>(
    input: Input,
    call: (options: CallOptions) => Promise<Answer>,
    output: (answer: Answer) => Output,
    failedInput = input,
  ): Promise<Answer> => {
    const Call = nowNs();
    const answer = await within(giveUpMs, (signal) => call({ signal })).catch((error: unknown) => {
      operations.push({ ClientId, Input: failedInput, Call, Output: { Error: messageOf(error) }, Return: nowNs() });
      // The write may still take effect, so it overlaps all later calls.
      if (input.Type !== 'range') ClientId = ++lastId;
      throw error;
    });
    operations.push({ ClientId, Input: input, Call, Output: output(answer), Return: nowNs() });
    return answer;
  };
  return {
    report: { operations, watches },
    range: (request) => record(rangeInput(request), (options) => kv.range(request, options), rangeOutput),
    txn: (request) => record(txnInput(request), (options) => kv.txn(request, options), txnOutput),
    async grant() {
      const id = BigInt(++lastId);
      const input = (LeaseID: number): Input => ({ Type: 'leaseGrant', LeaseGrant: { LeaseID } });
      const call = (options: CallOptions) => kv.leaseGrant({ id, ttlSeconds: leaseSeconds }, options);
      // Id 0 tells the checker that the lease is never used.
      await record(input(Number(id)), call, applied, input(0));
      return id;
    },
    revoke: (id) =>
      record(
        { Type: 'leaseRevoke', LeaseRevoke: { LeaseID: Number(id) } },
        (options) => kv.leaseRevoke(id, options),
        applied,
      ),
    compact: (revision) =>
      record(
        { Type: 'compact', Compact: { Revision: revision } },
        (options) => kv.compact(revision, options),
        () => ({ Compact: {}, Revision: -1 }),
      ),
    watch(request, isDone) {
      const answers: WatchAnswer[] = [];
      watches.push({ Request: request, Responses: answers });
      return follow(kv, request, isDone, answers);
    },
  };
}

async function follow(
  kv: Kv,
  request: Watch['Request'],
  isDone: (delivered: Revision) => boolean,
  answers: WatchAnswer[],
): Promise<Revision> {
  const key = utf8(request.Key);
  const stream = kv.watch({
    key,
    rangeEnd: request.WithPrefix ? prefixEnd(key) : undefined,
    startRevision: request.Revision,
    prevKv: request.WithPrevKV,
    progressNotify: request.WithProgressNotify,
  });
  let next = request.Revision;
  const timer = setInterval(() => (isDone(next - 1) ? stream.cancel() : stream.requestProgress()), progressMs);
  try {
    for await (const response of stream) {
      if (response.type === 'created') continue;
      answers.push(watchAnswer(response));
      next = response.type === 'compacted' ? response.compactRevision : Math.max(next, response.revision + 1);
    }
    return next;
  } finally {
    clearInterval(timer);
  }
}

function watchAnswer(response: Exclude<WatchResponse, { type: 'created' }>): WatchAnswer {
  if (response.type === 'compacted') return { Error: `compacted at ${response.compactRevision}` };
  if (response.type === 'progress') return { IsProgressNotify: true, Revision: response.revision };
  return { Events: response.events.map(reportEvent), Revision: response.revision };
}
