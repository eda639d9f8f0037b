import { messageOf } from '@trireme/base';

/** Status codes of gRPC (https://grpc.io/docs/guides/status-codes/). */
export const grpcCodes = {
  cancelled: 1,
  unknown: 2,
  invalidArgument: 3,
  deadlineExceeded: 4,
  notFound: 5,
  resourceExhausted: 8,
  failedPrecondition: 9,
  aborted: 10,
  outOfRange: 11,
  unimplemented: 12,
  internal: 13,
  unavailable: 14,
} as const;

/** A call that this side refused. It has the fields of errors from the server. */
export class GrpcError extends Error {
  override readonly name = 'GrpcError';
  readonly code: number;
  readonly details: string;

  constructor(code: number, details: string) {
    super(details);
    this.code = code;
    this.details = details;
  }
}

/** True for the error of a gRPC call with this code. */
export function hasGrpcCode(error: unknown, code: number): boolean {
  return typeof error === 'object' && error !== null && 'code' in error && error.code === code;
}

/** The server's message, without the code that gRPC adds. */
export function grpcDetails(error: unknown): string {
  const details = typeof error === 'object' && error !== null && 'details' in error ? error.details : undefined;
  return typeof details === 'string' && details !== '' ? details : messageOf(error);
}

/** The names of the status codes in Go, by their number. */
const codeNames = (
  'OK Canceled Unknown InvalidArgument DeadlineExceeded NotFound AlreadyExists PermissionDenied ResourceExhausted ' +
  'FailedPrecondition Aborted OutOfRange Unimplemented Internal Unavailable DataLoss Unauthenticated'
).split(' ');

/** The error of a call in the form in which Go prints it, because users search for that text. */
export function grpcErrorText(error: unknown): string {
  const name = codeNames.find((_, code) => hasGrpcCode(error, code)) ?? 'Unknown';
  return `rpc error: code = ${name} desc = ${grpcDetails(error)}`;
}
