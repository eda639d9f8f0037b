import {
  encodeHeaders,
  flags,
  frameHeaderBytes,
  frameTypes,
  maxFrameBytes,
  writeFrameHeader,
} from '@trireme/http2/wire';

/** The encoded bytes of a call. Each call copies them and overwrites its stream and the parts that change. */
export interface Template {
  readonly bytes: Buffer;
  /** Position of the message in `bytes`. */
  readonly messageAt: number;
  /** Position of its DATA frame; 0 if there is none. */
  readonly dataAt: number;
  /** Bytes that the call uses of the server's window. */
  readonly windowBytes: number;
}

interface Target {
  readonly path: string;
  readonly authority: string;
  readonly scheme: 'http' | 'https';
}

const messagePrefixBytes = 5;

/** A gRPC call with one message. `open`: the stream stays open for more. */
export function createTemplate(call: Target & { readonly message: Uint8Array; readonly open?: boolean }): Template {
  const prefix = Buffer.alloc(messagePrefixBytes);
  prefix.writeUInt32BE(call.message.length, 1);
  const headers = { 'content-type': 'application/grpc', te: 'trailers' };
  const template = join(call, 'POST', headers, Buffer.concat([prefix, call.message]), call.open ?? false);
  return { ...template, messageAt: template.messageAt + messagePrefixBytes };
}

/** A plain HTTP request. */
export function createRequestTemplate(
  request: Target & {
    readonly method: string;
    readonly headers: Readonly<Record<string, string>>;
    readonly body?: Uint8Array | undefined;
  },
): Template {
  const { method, headers, body } = request;
  const length = body && { 'content-length': String(body.length) };
  return join(request, method, { ...headers, ...length }, body ?? new Uint8Array(), false);
}

function join(
  { path, authority, scheme }: Target,
  method: string,
  more: Readonly<Record<string, string>>,
  body: Uint8Array,
  open: boolean,
): Template {
  // Literals without table entries, so every call of a method has the same bytes.
  const headers = encodeHeaders([
    [':method', method],
    [':scheme', scheme],
    [':path', path],
    [':authority', authority],
    ...Object.entries(more),
  ]);
  const end = open ? 0 : flags.endStream;
  const headersEnd = frameHeaderBytes + headers.length;
  if (body.length > maxFrameBytes) throw new Error(`make a call to ${path}: its body takes more than one frame`);
  const hasBody = body.length > 0;
  const bytes = Buffer.alloc(headersEnd + (hasBody ? frameHeaderBytes + body.length : 0));
  const headerFlags = flags.endHeaders | (hasBody ? 0 : end);
  writeFrameHeader(bytes, 0, { length: headers.length, type: frameTypes.headers, flags: headerFlags, stream: 0 });
  bytes.set(headers, frameHeaderBytes);
  if (!hasBody) return { bytes, messageAt: headersEnd, dataAt: 0, windowBytes: 0 };
  writeFrameHeader(bytes, headersEnd, { length: body.length, type: frameTypes.data, flags: end, stream: 0 });
  const messageAt = headersEnd + frameHeaderBytes;
  bytes.set(body, messageAt);
  return { bytes, messageAt, dataAt: headersEnd, windowBytes: body.length };
}

/** Copies the call to `at` for `stream` and returns the position of its message. */
export function writeTemplate(template: Template, out: Buffer, at: number, stream: number): number {
  template.bytes.copy(out, at);
  out.writeUInt32BE(stream, at + 5);
  out.writeUInt32BE(stream, at + template.dataAt + 5);
  return at + template.messageAt;
}
