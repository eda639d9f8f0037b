/**
 * Calls gRPC services on unix sockets. The schema is text, and the gRPC library is loaded with the first call.
 *
 * @example
 * import { createGrpcChannel, createGrpcCodec } from '@trireme/adapter-grpc';
 *
 * const schema = `syntax = "proto3"; package demo;
 *   service Greeter { rpc Greet(Person) returns (Greeting); }
 *   message Person { string name = 1; }
 *   message Greeting { string text = 1; }`;
 * const channel = createGrpcChannel('/run/greeter.sock', () => createGrpcCodec(schema));
 * const { text } = await channel.unary<{ text: string }>('Greeter', 'Greet', { name: 'Ada' }, { timeoutMs: 1000 });
 */
export { createGrpcChannel, type GrpcChannel, type UnaryOptions } from './channel.ts';
export { createGrpcCodec, type GrpcCodec } from './codec.ts';
export { grpcCodes, grpcDetails, grpcErrorText, hasGrpcCode } from './errors.ts';
