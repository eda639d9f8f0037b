import { utf8 } from '@trireme/base';
import type {
  DeleteRangeResponseMessage,
  EventMessage,
  HeaderMessage,
  KeyValueMessage,
  PutResponseMessage,
  RangeResponseMessage,
  RangeStreamResponseMessage,
  ResponseOpMessage,
  TxnResponseMessage,
  WatchResponseMessage,
} from '../messages.ts';
import { type MessageWriter, sizeOfMessage, sizeOfMessages, writeMessage, writeMessages } from './message-writer.ts';
import { sizeOfBool, sizeOfBytes, sizeOfInt64, writeBool, writeBytes, writeInt64 } from './wire-writer.ts';

const headerWriter: MessageWriter<HeaderMessage> = {
  sizeOf: ({ clusterId, memberId, revision, raftTerm }) =>
    sizeOfInt64(clusterId) + sizeOfInt64(memberId) + sizeOfInt64(revision) + sizeOfInt64(raftTerm),
  write({ clusterId, memberId, revision, raftTerm }, into, at) {
    let next = writeInt64(0x08, clusterId, into, at);
    next = writeInt64(0x10, memberId, into, next);
    next = writeInt64(0x18, revision, into, next);
    return writeInt64(0x20, raftTerm, into, next);
  },
};

const keyValueWriter: MessageWriter<KeyValueMessage> = {
  sizeOf({ key, createRevision, modRevision, version, value, lease }) {
    const numbers = sizeOfInt64(createRevision) + sizeOfInt64(modRevision) + sizeOfInt64(version);
    return sizeOfBytes(key) + numbers + sizeOfBytes(value) + sizeOfInt64(lease);
  },
  write({ key, createRevision, modRevision, version, value, lease }, into, at) {
    let next = writeBytes(0x0a, key, into, at);
    next = writeInt64(0x10, createRevision, into, next);
    next = writeInt64(0x18, modRevision, into, next);
    next = writeInt64(0x20, version, into, next);
    next = writeBytes(0x2a, value, into, next);
    return writeInt64(0x30, lease, into, next);
  },
};

const eventWriter: MessageWriter<EventMessage> = {
  sizeOf: ({ type, kv, prevKv }) =>
    sizeOfInt64(type) + sizeOfMessage(keyValueWriter, kv) + sizeOfMessage(keyValueWriter, prevKv),
  write({ type, kv, prevKv }, into, at) {
    let next = writeInt64(0x08, type, into, at);
    next = writeMessage(keyValueWriter, 0x12, kv, into, next);
    return writeMessage(keyValueWriter, 0x1a, prevKv, into, next);
  },
};

const headerTag = 0x0a;

export const rangeResponseWriter: MessageWriter<RangeResponseMessage> = {
  sizeOf: ({ header, kvs, more, count }) =>
    sizeOfMessage(headerWriter, header) + sizeOfMessages(keyValueWriter, kvs) + sizeOfBool(more) + sizeOfInt64(count),
  write({ header, kvs, more, count }, into, at) {
    let next = writeMessage(headerWriter, headerTag, header, into, at);
    next = writeMessages(keyValueWriter, 0x12, kvs, into, next);
    next = writeBool(0x18, more, into, next);
    return writeInt64(0x20, count, into, next);
  },
};

export const rangeStreamResponseWriter: MessageWriter<RangeStreamResponseMessage> = {
  sizeOf: ({ rangeResponse }) => sizeOfMessage(rangeResponseWriter, rangeResponse),
  write: ({ rangeResponse }, into, at) => writeMessage(rangeResponseWriter, 0x0a, rangeResponse, into, at),
};

export const putResponseWriter: MessageWriter<PutResponseMessage> = {
  sizeOf: ({ header, prevKv }) => sizeOfMessage(headerWriter, header) + sizeOfMessage(keyValueWriter, prevKv),
  write({ header, prevKv }, into, at) {
    const next = writeMessage(headerWriter, headerTag, header, into, at);
    return writeMessage(keyValueWriter, 0x12, prevKv, into, next);
  },
};

export const deleteRangeResponseWriter: MessageWriter<DeleteRangeResponseMessage> = {
  sizeOf: ({ header, deleted, prevKvs }) =>
    sizeOfMessage(headerWriter, header) + sizeOfInt64(deleted) + sizeOfMessages(keyValueWriter, prevKvs),
  write({ header, deleted, prevKvs }, into, at) {
    let next = writeMessage(headerWriter, headerTag, header, into, at);
    next = writeInt64(0x10, deleted, into, next);
    return writeMessages(keyValueWriter, 0x1a, prevKvs, into, next);
  },
};

const responseOpWriter: MessageWriter<ResponseOpMessage> = {
  sizeOf: ({ responseRange, responsePut, responseDeleteRange, responseTxn }) =>
    sizeOfMessage(rangeResponseWriter, responseRange) +
    sizeOfMessage(putResponseWriter, responsePut) +
    sizeOfMessage(deleteRangeResponseWriter, responseDeleteRange) +
    (responseTxn ? sizeOfMessage(txnResponseWriter, responseTxn) : 0),
  write({ responseRange, responsePut, responseDeleteRange, responseTxn }, into, at) {
    let next = writeMessage(rangeResponseWriter, 0x0a, responseRange, into, at);
    next = writeMessage(putResponseWriter, 0x12, responsePut, into, next);
    next = writeMessage(deleteRangeResponseWriter, 0x1a, responseDeleteRange, into, next);
    return responseTxn ? writeMessage(txnResponseWriter, 0x22, responseTxn, into, next) : next;
  },
};

export const txnResponseWriter: MessageWriter<TxnResponseMessage> = {
  sizeOf: ({ header, succeeded, responses }) =>
    sizeOfMessage(headerWriter, header) + sizeOfBool(succeeded) + sizeOfMessages(responseOpWriter, responses),
  write({ header, succeeded, responses }, into, at) {
    let next = writeMessage(headerWriter, headerTag, header, into, at);
    next = writeBool(0x10, succeeded, into, next);
    return writeMessages(responseOpWriter, 0x1a, responses, into, next);
  },
};

export const watchResponseWriter: MessageWriter<WatchResponseMessage> = {
  sizeOf: ({ header, watchId, created, canceled, compactRevision, cancelReason, fragment, events }) =>
    sizeOfMessage(headerWriter, header) +
    sizeOfInt64(watchId) +
    sizeOfBool(created) +
    sizeOfBool(canceled) +
    sizeOfInt64(compactRevision) +
    (cancelReason ? sizeOfBytes(utf8(cancelReason)) : 0) +
    sizeOfBool(fragment) +
    sizeOfMessages(eventWriter, events),
  write({ header, watchId, created, canceled, compactRevision, cancelReason, fragment, events }, into, at) {
    let next = writeMessage(headerWriter, headerTag, header, into, at);
    next = writeInt64(0x10, watchId, into, next);
    next = writeBool(0x18, created, into, next);
    next = writeBool(0x20, canceled, into, next);
    next = writeInt64(0x28, compactRevision, into, next);
    next = cancelReason ? writeBytes(0x32, utf8(cancelReason), into, next) : next;
    next = writeBool(0x38, fragment, into, next);
    return writeMessages(eventWriter, 0x5a, events, into, next);
  },
};
