// The checker reads the committed requests from a file in the format of etcd's write-ahead log. Field numbers are those
// of `walpb`, `raftpb` and `etcdserverpb`.
import { type Bytes, emptyBytes, invariant } from '@trireme/base';
import { encodeFields, type Field } from '@trireme/base/protobuf';
import type { Compare, Op, PutRequest, TxnRequest } from '@trireme/ports';
import type { LoggedCommand } from '@trireme/store';

const entryRecord = 2;

/** One entry for each command. A record is its length in eight bytes, then its type, checksum and data. */
export function encodeEtcdWal(commands: readonly LoggedCommand[]): Bytes {
  let checksum = 0;
  return Buffer.concat(
    commands.flatMap((command, i) => {
      const entry = message({ 2: 1, 3: i + 1, 4: encodeCommand(command) });
      checksum = crc32c(entry, checksum);
      const record = message({ 1: entryRecord, 2: checksum, 3: entry });
      const length = Buffer.alloc(8);
      length.writeUInt32LE(record.length);
      return [length, record];
    }),
  );
}

function message(fields: Readonly<Record<number, Field[1] | readonly Bytes[]>>): Bytes {
  return encodeFields(
    Object.entries(fields).flatMap(([number, values]) =>
      [values].flat().map((value): Field => [Number(number), value]),
    ),
  );
}

function encodeCommand(command: LoggedCommand): Bytes {
  switch (command.type) {
    case 'txn':
      return encodeTxn(command.request);
    case 'compact':
      return message({ 7: message({ 1: command.revision }) });
    case 'lease-grant':
      return message({ 8: message({ 1: command.ttlSeconds, 2: command.id }) });
    case 'lease-revoke':
      return message({ 9: message({ 1: command.id }) });
  }
}

function encodeTxn({ compare = [], success = [], failure = [] }: TxnRequest): Bytes {
  const [first] = success;
  // The checker reads the lease of a put only outside a transaction.
  if (compare.length === 0 && success.length === 1 && first?.type === 'put')
    return message({ 4: encodePut(first.request) });
  return message({ 6: message({ 1: compare.map(encodeCompare), 2: success.map(encodeOp), 3: failure.map(encodeOp) }) });
}

function encodeCompare({ key, result, target, value }: Compare): Bytes {
  invariant(result === 'equal' && (target === 'mod' || target === 'version'), 'the checker knows no such comparison');
  return message(target === 'mod' ? { 2: 2, 3: key, 6: value } : { 3: key, 4: value });
}

const encodePut = ({ key, value, lease = 0n }: PutRequest): Bytes => message({ 1: key, 2: value, 3: lease });

function encodeOp(op: Op): Bytes {
  invariant(op.type !== 'txn', 'the checker knows no nested transactions');
  if (op.type === 'put') return message({ 2: encodePut(op.request) });
  const range = message({ 1: op.request.key, 2: op.request.rangeEnd ?? emptyBytes });
  return message(op.type === 'range' ? { 1: range } : { 3: range });
}

/** CRC-32C, continued from `seed`. */
function crc32c(bytes: Bytes, seed: number): number {
  let crc = ~seed;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ 0x82f63b78 : crc >>> 1;
  }
  return ~crc >>> 0;
}
