/** Converts between etcd's v3 messages and errors and those of the port `Kv`. Pure: independent of codec and transport. */

export { electionProto, lockProto } from './concurrency-proto.ts';
export {
  headerFromMessage,
  headerToMessage,
  keyValueToMessage,
  ownBytes,
  permissionFromMessage,
  permissionToMessage,
} from './entries.ts';
export { authError, etcdErrors, etcdFailure, toKvError, toRpcError, watchRefusalOf, watchRefusals } from './errors.ts';
export { etcdProto, healthProto } from './etcd-proto.ts';
export { fromBigInt, type Int64, toBigInt, toNumber } from './int64.ts';
export { timeToLiveFromMessage, timeToLiveToMessage } from './leases.ts';
export { alarmText, alarmToMessage, alarmTypeFromMessage, memberToMessage, peerUrlsFromMessage } from './members.ts';
export type {
  AlarmRequestMessage,
  AuthenticateRequestMessage,
  CampaignRequestMessage,
  CompactionRequestMessage,
  DeleteRangeRequestMessage,
  DowngradeRequestMessage,
  HashKvRequestMessage,
  HeaderMessage,
  HealthRequestMessage,
  LeaderKeyMessage,
  LeaderRequestMessage,
  LeaseGrantRequestMessage,
  LeaseGrantResponseMessage,
  LeaseIdMessage,
  LeaseKeepAliveResponseMessage,
  LeaseLeasesResponseMessage,
  LeaseTimeToLiveRequestMessage,
  LeaseTimeToLiveResponseMessage,
  LockRequestMessage,
  MemberAddRequestMessage,
  MemberIdMessage,
  MemberListRequestMessage,
  MemberMessage,
  MemberUpdateRequestMessage,
  MoveLeaderRequestMessage,
  NamedRequestMessage,
  PasswordRequestMessage,
  ProclaimRequestMessage,
  PutRequestMessage,
  RangeRequestMessage,
  RangeResponseMessage,
  ResignRequestMessage,
  RoleGrantPermissionRequestMessage,
  RoleRequestMessage,
  RoleRevokePermissionRequestMessage,
  StatusResponseMessage,
  TxnRequestMessage,
  TxnResponseMessage,
  UnlockRequestMessage,
  UserAddRequestMessage,
  UserRoleRequestMessage,
  WatchCreateMessage,
  WatchRequestMessage,
  WatchResponseMessage,
} from './messages.ts';
export { rangeFromMessage, rangeResponseFromMessage, rangeResponseToMessage, rangeToMessage } from './range.ts';
export { type RpcCode, RpcError, rpcCodes } from './rpc-error.ts';
export { statusFromMessage, statusToMessage } from './status.ts';
export { txnFromMessage, txnResponseFromMessage, txnResponseToMessage, txnToMessage } from './txn.ts';
export {
  eventFromMessage,
  fragmentsOf,
  watchFromMessage,
  watchResponseToMessage,
  watchToMessage,
} from './watch.ts';
export { type MessageWriter, responseWriters } from './wire/index.ts';
export {
  deleteRangeFromMessage,
  deleteRangeResponseToMessage,
  putFromMessage,
  putResponseToMessage,
} from './writes.ts';
