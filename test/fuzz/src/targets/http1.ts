import { deepStrictEqual, doesNotMatch, ok } from 'node:assert';
import {
  BodyReader,
  type ByteType,
  endToEnd,
  fieldLines,
  fieldOf,
  HeadReader,
  parseLooseHead,
  parseRequestHead,
  parseResponseHead,
  type RequestHead,
  type ResponseHead,
} from '@trireme/http1';
import { type FuzzTarget, piecesOf } from '../target.ts';

type Head = RequestHead | ResponseHead;

interface Message {
  readonly head: Head;
  body: string;
  isComplete: boolean;
}

const buffers: ByteType<Buffer> = {
  empty: Buffer.alloc(0),
  latin1: (bytes, start, end) => bytes.toString('latin1', start, end),
};
const declaredErrors = ['MalformedHead', 'MalformedBody', 'HeadTooLarge'];

/** The program whose leniency applies. Undefined: none. */
type Like = 'go' | 'nginx' | undefined;

function parseHead(text: string, like?: Like): Head {
  if (!text.startsWith('HTTP/')) return parseRequestHead(text);
  return like ? parseLooseHead(text, 'GET', like) : parseResponseHead(text, 'GET');
}

/** The messages of a connection, up to the first error. */
function readAll(pieces: readonly Buffer[], like: Like): readonly Message[] {
  const messages: Message[] = [];
  const heads = new HeadReader(buffers, { maxBytes: 1_024, allowsBareLf: like !== undefined });
  let open: { readonly message: Message; readonly body: BodyReader<Buffer> } | undefined;
  const read = (bytes: Buffer): Buffer | undefined => {
    if (open) {
      const rest = open.body.read(bytes);
      open.message.isComplete = rest !== undefined;
      if (rest) open = undefined;
      return rest;
    }
    const found = heads.read(bytes);
    if (!found) return undefined;
    const head = parseHead(found.text, like);
    const message = { head, body: '', isComplete: head.framing.type === 'none' };
    messages.push(message);
    const keep = (part: Buffer): void => {
      message.body += part.toString('latin1');
    };
    if (head.framing.type !== 'none') open = { message, body: new BodyReader(buffers, head.framing, keep) };
    return found.rest;
  };
  try {
    for (const piece of pieces) for (let rest: Buffer | undefined = piece; rest?.length; ) rest = read(rest);
  } catch (error) {
    if (!(error instanceof Error && declaredErrors.includes(error.name))) throw error;
  }
  return messages;
}

/** The next server must read a forwarded head as this one did. */
function checkForwarding(head: Head): void {
  const first =
    'status' in head ? `HTTP/1.1 ${head.status} OK` : `${head.method} ${head.target} HTTP/1.${head.isHttp10 ? 0 : 1}`;
  for (const text of [first, ...head.fields.flat()]) doesNotMatch(text, /[\r\n\0]/);
  const again = parseHead(`${first}\r\n${fieldLines(head.fields)}`.slice(0, -2));
  deepStrictEqual([again.fields, again.framing], [head.fields, head.framing]);
  if (head.framing.type !== 'length') return;
  ok(Number.isSafeInteger(head.framing.bytes) && head.framing.bytes > 0);
  ok(fieldOf(endToEnd(head.fields, fieldOf(head.fields, 'connection')), 'content-length'));
}

/** An input is the bytes of a connection, with requests or answers. */
export const target: FuzzTarget = {
  words: [
    '\r\n',
    '\r\n\r\n',
    'Content-Length: ',
    'Transfer-Encoding: chunked',
    'Connection: ',
    'Upgrade: h2c',
    '__proto__',
  ],
  seeds: () =>
    [
      'GET /a?b=c HTTP/1.1\r\nHost: web:80\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n',
      'POST http://web/ HTTP/1.0\r\nContent-Length: 2\r\nConnection: keep-alive\r\n\r\nhiOPTIONS * HTTP/1.1\r\nHost: a\r\n\r\n',
      'PUT / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n2;x=y\r\nhi\r\n0\r\nTrailer: 1\r\n\r\n',
      'HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nhi',
      'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n0\r\n\r\nHTTP/1.0 404 No\nServer: a\n\nrest',
    ].map((text) => Buffer.from(text)),
  check(input) {
    const counts = ([undefined, 'go', 'nginx'] as const).map((like) => {
      const messages = readAll([input], like);
      deepStrictEqual(readAll(piecesOf(input), like), messages);
      for (const { head } of messages) checkForwarding(head);
      return messages.length;
    });
    return !counts.includes(0);
  },
};
