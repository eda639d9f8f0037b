/**
 * Small pure functions and types for all packages, without I/O, clocks or random numbers.
 *
 * @example
 * import { CodedError, invariant, utf8 } from '@trireme/base';
 *
 * function open(name: string): void {
 *   invariant(name.length > 0, 'open needs a name');
 *   throw new CodedError('not-found', `open ${name}: no such file. Create it first.`);
 * }
 */
export { type AddressRange, addressesIn, parseAddressRange, rangeContains } from './address-range.ts';
export { type AsyncQueue, createAsyncQueue } from './async-queue.ts';
export { type BackoffLimits, backoffMs } from './backoff.ts';
export { ByteArena } from './byte-arena.ts';
export {
  byteString,
  bytesOfString,
  fitsInHeader,
  fromHeaderValue,
  rawBytes,
  rawText,
  toHeaderValue,
} from './byte-texts.ts';
export {
  type Bytes,
  compareBytes,
  concatBytes,
  emptyBytes,
  equalBytes,
  fromBase64,
  fromUtf8,
  fromUtf8Strict,
  toBase64,
  toBase64Url,
  utf8,
  utf8Length,
} from './bytes.ts';
export {
  type Cidr,
  cidrAddressAt,
  cidrContains,
  cidrSubnetAt,
  cidrsOverlap,
  formatCidr,
  isCidr,
  parseCidr,
  someCidrContains,
} from './cidr.ts';
export { CodedError, hasCode, messageOf, stackOf } from './coded-error.ts';
export { decodeText } from './decode-text.ts';
export { createDeferred, type Deferred } from './deferred.ts';
export { dialErrors, dialFailure } from './dial-failure.ts';
export { escapeControls } from './escape-controls.ts';
export { createHeap, type Heap } from './heap.ts';
export { createSecretHider, hideSecrets, rethrowWithout } from './hide-secrets.ts';
export { fullImageName, type ImageReference, parseImageReference, withDefaultTag } from './image-reference.ts';
export { InvariantError, invariant, unreachable } from './invariant.ts';
export { formatIp, type IpAddress, isIpv4, isIpv6, parseIp } from './ip-address.ts';
export {
  bareHost,
  familiesOf,
  hostPort,
  type IpFamily,
  ipFamilyOf,
  rangeOfFamily,
  rangesOfFamily,
  splitRanges,
  urlHost,
  withoutPort,
} from './ip-family.ts';
export {
  cloneJson,
  deepFreeze,
  equalJson,
  getOwn,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  setOwn,
} from './json.ts';
export { parseConnecting, parseListening } from './listening-sockets.ts';
export { nearNames } from './near-names.ts';
export { parseDurationMs, parseDurationNanos } from './parse-duration.ts';
export { type Pausable, runAtOnce, runWithPauses } from './pausable.ts';
export { type PemBlock, pemBlocks, pemText } from './pem.ts';
export { PendingMap } from './pending-map.ts';
export { raceWith } from './race-with.ts';
export { isRepeatedAt, remember } from './remember.ts';
export {
  changeShared,
  extendShared,
  extensionOf,
  isShared,
  rememberShared,
  sharedTextOf,
  sharedValueOf,
  shareValue,
} from './shared-values.ts';
export { createSortedKeys, type SortedKeys, type TextRange } from './sorted-keys.ts';
export { countSteps, withinSteps } from './steps.ts';
export { compareText, counted, normalPath } from './text.ts';
export { TupleMap } from './tuple-map.ts';
export { dayMs, hourMs, mebibyte, minuteMs } from './units.ts';
