/** The JSON form of etcd's messages, and the paths of its methods. Independent of the transport. */
import { getOwn } from '@trireme/base';
import type { EtcdSchema } from '../schema.ts';
import { fromJson, parseJson } from './from-json.ts';
import { jsonPaths } from './paths.ts';
import { toJson } from './to-json.ts';

/** Converts the messages of a method from JSON to bytes and back. */
export interface JsonMethod {
  /** The path of the method in gRPC. */
  readonly path: string;
  /** Throws an `RpcError` for invalid text. */
  encodeRequest(json: string): Uint8Array;
  decodeResponse(bytes: Uint8Array): string;
}

/** Finds a method by its path for JSON: '/v3/kv/range'. */
export type JsonMethods = (path: string) => JsonMethod | undefined;

export function createEtcdJson(schema: EtcdSchema): JsonMethods {
  return (jsonPath) => {
    // etcd still serves the path of the beta API.
    const current = jsonPath.replace(/^\/v3beta\//, '/v3/');
    const path = getOwn(jsonPaths, current);
    if (path === undefined) return undefined;
    const { request, response } = schema(path);
    return {
      path,
      encodeRequest: (json) => request.encode(fromJson(request, parseJson(json))).finish(),
      decodeResponse: (bytes) => JSON.stringify(toJson(response, response.decode(bytes))),
    };
  };
}
