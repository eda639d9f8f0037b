// Operations and watches as etcd's checker reads them from JSON. The names are those of its package `robustness/model`.
import { type Bytes, fromUtf8, invariant } from '@trireme/base';
import type {
  KeyValue,
  KvEvent,
  Op,
  OpResponse,
  RangeRequest,
  RangeResponse,
  TxnRequest,
  TxnResponse,
} from '@trireme/ports';

interface ReportedValue {
  readonly Value: { readonly Value: string };
  readonly ModRevision: number;
  readonly Version: number;
}

interface ReportedRange {
  readonly KVs: readonly (ReportedValue & { readonly Key: string })[];
  readonly Count: number;
}

export interface Input {
  readonly Type: 'range' | 'txn' | 'leaseGrant' | 'leaseRevoke' | 'compact';
  readonly Range?: { readonly Start: string; readonly End: string; readonly Revision: number };
  readonly Txn?: object;
  readonly LeaseGrant?: { readonly LeaseID: number };
  readonly LeaseRevoke?: { readonly LeaseID: number };
  readonly Compact?: { readonly Revision: number };
}

export interface Output {
  readonly Range?: ReportedRange;
  readonly Txn?: object;
  readonly Compact?: object;
  readonly Revision?: number;
  /** The request took effect during the call. The checker compares no answer. */
  readonly Persisted?: true;
  /** The outcome is unknown. */
  readonly Error?: string;
}

export interface Operation {
  /** Calls with one id do not overlap. */
  readonly ClientId: number;
  readonly Input: Input;
  readonly Output: Output;
  /** Nanoseconds. */
  readonly Call: number;
  readonly Return: number;
}

export interface WatchAnswer {
  readonly Events?: readonly object[];
  readonly IsProgressNotify?: true;
  readonly Revision?: number;
  readonly Error?: string;
}

export interface Watch {
  readonly Request: {
    readonly Key: string;
    /** 0: from the next revision. */
    readonly Revision: number;
    readonly WithPrefix: boolean;
    readonly WithPrevKV: boolean;
    readonly WithProgressNotify: boolean;
  };
  readonly Responses: readonly WatchAnswer[];
}

export interface ClientReport {
  readonly operations: readonly Operation[];
  readonly watches: readonly Watch[];
}

function reportValue(bytes: Bytes): ReportedValue['Value'] {
  invariant(bytes.length < 20, 'the checker compares values of 20 bytes or more by a hash');
  return { Value: fromUtf8(bytes) };
}

function reportVersion({ value, modRevision, version }: KeyValue): ReportedValue {
  return { Value: reportValue(value), ModRevision: modRevision, Version: version };
}

function rangeOptions({ key, rangeEnd, limit = 0, keysOnly = false }: RangeRequest) {
  return { Start: fromUtf8(key), End: rangeEnd ? fromUtf8(rangeEnd) : '', Limit: limit, KeysOnly: keysOnly };
}

function rangeResult({ kvs, count }: RangeResponse): ReportedRange {
  return { KVs: kvs.map((kv) => ({ Key: fromUtf8(kv.key), ...reportVersion(kv) })), Count: count };
}

export function rangeInput(request: RangeRequest): Input {
  return { Type: 'range', Range: { ...rangeOptions(request), Revision: request.revision ?? 0 } };
}

export function rangeOutput(response: RangeResponse): Output {
  return { Range: rangeResult(response), Revision: response.header.revision };
}

function reportOp(op: Op): object {
  invariant(op.type !== 'txn', 'the checker knows no nested transactions');
  if (op.type === 'range') return { Type: 'range-operation', Range: rangeOptions(op.request) };
  const Key = fromUtf8(op.request.key);
  if (op.type === 'delete-range') return { Type: 'delete-operation', Delete: { Key } };
  const { value, lease = 0n } = op.request;
  return { Type: 'put-operation', Put: { Key, Value: reportValue(value), LeaseID: Number(lease) } };
}

export function txnInput({ compare = [], success = [], failure = [] }: TxnRequest): Input {
  const Conditions = compare.map(({ key, target, value }) => ({
    Key: fromUtf8(key),
    [target === 'version' ? 'ExpectedVersion' : 'ExpectedRevision']: value,
  }));
  const Txn = { Conditions, OperationsOnSuccess: success.map(reportOp), OperationsOnFailure: failure.map(reportOp) };
  return { Type: 'txn', Txn };
}

function opResult(answer: OpResponse): object {
  if (answer.type === 'range') return rangeResult(answer.response);
  return answer.type === 'delete-range' ? { Deleted: answer.response.deleted } : {};
}

export function txnOutput({ header, succeeded, responses }: TxnResponse): Output {
  return { Txn: { Failure: !succeeded, Results: responses.map(opResult) }, Revision: header.revision };
}

export function reportEvent({ type, kv, prevKv }: KvEvent): object {
  return {
    Type: `${type}-operation`,
    Key: fromUtf8(kv.key),
    Value: reportValue(kv.value),
    Revision: kv.modRevision,
    IsCreate: type === 'put' && kv.createRevision === kv.modRevision,
    PrevValue: prevKv && reportVersion(prevKv),
  };
}
