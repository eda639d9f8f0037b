import { grpcCodes, grpcDetails, hasGrpcCode } from '@trireme/adapter-grpc';
import { RuntimeError, type RuntimeErrorCode } from '@trireme/ports';

function codeOf(error: unknown): RuntimeErrorCode {
  // cri-dockerd passes this error of Docker on without a code.
  if (hasGrpcCode(error, grpcCodes.notFound) || /No such container: /.test(grpcDetails(error))) return 'not-found';
  if (hasGrpcCode(error, grpcCodes.deadlineExceeded) || hasGrpcCode(error, grpcCodes.cancelled)) return 'timeout';
  if (hasGrpcCode(error, grpcCodes.unavailable)) return 'unavailable';
  return 'failed';
}

/** Messages of errors that the registry or the network causes, and not the image. */
const registryTrouble =
  /RegistryUnavailable|failed to do request|dial tcp|no such host|i\/o timeout|connection (refused|reset)|TLS handshake|x509:|server misbehaving|50[0234] |EOF$/;

function imageCodeOf(error: unknown, text: string): RuntimeErrorCode {
  if (/couldn't parse image|invalid reference format|InvalidImageName|failed to parse image/.test(text)) {
    return 'image-invalid-name';
  }
  if (hasGrpcCode(error, grpcCodes.notFound) || /: not found$|manifest unknown|repository does not exist/.test(text)) {
    return 'image-not-found';
  }
  if (registryTrouble.test(text)) return 'registry-unavailable';
  return codeOf(error);
}

/** Converts an error of gRPC to an error of the port. Keeps the runtime's message, which events show to users. */
export function toRuntimeError(error: unknown, kind: 'call' | 'pull' = 'call'): RuntimeError {
  if (error instanceof RuntimeError) return error;
  const text = grpcDetails(error);
  const code = kind === 'pull' ? imageCodeOf(error, text) : codeOf(error);
  return new RuntimeError(code, text, { cause: error });
}

/** The server behind the socket answers, but does not know the call. */
export function isUnimplemented(error: unknown): boolean {
  return error instanceof RuntimeError && hasGrpcCode(error.cause, grpcCodes.unimplemented);
}
