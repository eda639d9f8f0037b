import { getOwn } from '@trireme/base';
import { RpcError, rpcCodes } from '../mapping/index.ts';
import type { Trailers } from './http-call.ts';

export const okTrailers: Trailers = { 'grpc-status': '0' };

export function trailersOf({ code, message }: RpcError): Trailers {
  return { 'grpc-status': String(rpcCodes[code]), 'grpc-message': encodeMessage(message) };
}

/** The error in the trailers, if there is one. */
export function failureIn(trailers: Trailers): { readonly code: number; readonly message: string } | undefined {
  const code = Number(trailers['grpc-status']);
  return code === 0 ? undefined : { code, message: decodeURIComponent(trailers['grpc-message'] ?? '') };
}

const plain = /^[\x20-\x24\x26-\x7e]*$/;

/** Percent-encodes the percent sign and all bytes that are not allowed in a header. */
function encodeMessage(message: string): string {
  if (plain.test(message)) return message;
  let encoded = '';
  for (const byte of Buffer.from(message)) {
    const asIs = byte >= 0x20 && byte <= 0x7e && byte !== 0x25;
    encoded += asIs ? String.fromCharCode(byte) : `%${byte.toString(16).toUpperCase().padStart(2, '0')}`;
  }
  return encoded;
}

/** Accepts 'application/grpc' with an optional codec name and parameters. */
export function isGrpcContentType(contentType: string | undefined): boolean {
  if (contentType === undefined || !contentType.startsWith('application/grpc')) return false;
  const next = contentType['application/grpc'.length];
  return next === undefined || next === '+' || next === ';';
}

const unitMs: Readonly<Record<string, number>> = {
  H: 3_600_000,
  M: 60_000,
  S: 1_000,
  m: 1,
  u: 0.001,
  n: 0.000_001,
};
/** The maximum delay of a timer. Longer timeouts are treated as none. */
const longestTimerMs = 2 ** 31 - 1;

/** Parses the header grpc-timeout ('5S', '100m') to milliseconds; undefined for no limit. */
export function parseTimeout(header: string | undefined): number | undefined {
  if (header === undefined) return undefined;
  const unit = getOwn(unitMs, header.slice(-1));
  const digits = header.slice(0, -1);
  if (unit === undefined || !/^\d{1,8}$/.test(digits))
    throw new RpcError('internal', `malformed grpc-timeout: ${header.slice(0, 40)}`);
  const timeoutMs = Math.ceil(Number(digits) * unit);
  return timeoutMs > longestTimerMs ? undefined : timeoutMs;
}
