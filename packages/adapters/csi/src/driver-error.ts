import { grpcCodes, grpcErrorText, hasGrpcCode } from '@trireme/adapter-grpc';
import { StorageDriverError, type StorageDriverErrorCode } from '@trireme/ports';

const codes: readonly (readonly [number, StorageDriverErrorCode])[] = [
  [grpcCodes.invalidArgument, 'infeasible'],
  [grpcCodes.notFound, 'infeasible'],
  [grpcCodes.failedPrecondition, 'in-use'],
  [grpcCodes.outOfRange, 'infeasible'],
  [grpcCodes.unavailable, 'unavailable'],
];

export function toDriverError(error: unknown): StorageDriverError {
  const code = codes.find(([number]) => hasGrpcCode(error, number))?.[1] ?? 'failed';
  return new StorageDriverError(code, grpcErrorText(error), { cause: error });
}
