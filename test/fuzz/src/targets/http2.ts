import { deepStrictEqual, doesNotMatch, match, ok } from 'node:assert';
import {
  encodeHeaders,
  flags,
  frameOf,
  frameTypes,
  HeaderDecoder,
  preface,
  settingIds,
  settingsFrame,
  windowUpdateFrame,
} from '@trireme/http2/wire';
import { ConnectionError } from '../../../../packages/protocols/http2/src/errors.ts';
import {
  ConnectionHarness,
  dataFrame,
  headersFrame,
  requestBlock,
  type Served,
} from '../../../../packages/protocols/http2/test/connection-harness.ts';
import { type FuzzTarget, piecesOf, unlessRefused } from '../target.ts';

const okHead = encodeHeaders([[':status', '200']]);

/** The number of a request chooses its answer: none, a short one, one beyond the window, or a pause. */
function createAnswers(): (served: Served) => void {
  let count = 0;
  return ({ request }) => {
    const choice = count++ % 4;
    if (choice === 3) request.pause();
    if (choice === 0 || choice === 3) return;
    request.respond(okHead);
    request.end(
      Buffer.alloc(choice === 1 ? 10 : 3_000),
      choice === 2 ? encodeHeaders([['grpc-status', '0']]) : undefined,
    );
  };
}

function serve(pieces: readonly Buffer[], discardMs: number | undefined): readonly Served[] {
  const harness = new ConnectionHarness({ discardMs }, createAnswers()).begin([[settingIds.initialWindowSize, 1_000]]);
  for (const piece of pieces) harness.read(piece);
  for (const { request } of harness.served) request.resume();
  const ended = new Set<number>();
  for (const { type, flags: bits, stream } of harness.take()) {
    if (type !== frameTypes.data && type !== frameTypes.headers && type !== frameTypes.reset) continue;
    ok(type === frameTypes.reset || !ended.has(stream), 'a frame follows the end of its stream');
    if (type === frameTypes.reset || bits & flags.endStream) ended.add(stream);
  }
  harness.connection.lost();
  deepStrictEqual(harness.connection.openRequests, 0);
  for (const served of harness.served) checkRequest(served);
  return harness.served;
}

function checkRequest({ request: { head }, told, body }: Served): void {
  match(told.filter((event) => event !== 'room').join(), /^(body \d+,)*(end,)?close$/);
  for (const { name, value } of head.fields) doesNotMatch(name + value, /[\r\n\0]/);
  doesNotMatch(`${head.method}${head.scheme}${head.path}${head.authority}`, /[\r\n\0]/);
  const length = head.header('content-length');
  if (length !== undefined && told.includes('end'))
    for (const each of length.split(', '))
      ok(/^\d+$/.test(each) && Number(each) === Buffer.concat(body).length, 'the body has another length');
}

function checkHeaderBlock(block: Buffer): boolean {
  const decoded = unlessRefused([ConnectionError], () => new HeaderDecoder(4_000, 256).decode(block));
  if (!decoded) return false;
  const again = encodeHeaders(decoded.fields.map(({ name, value }) => [name, value]));
  deepStrictEqual(new HeaderDecoder(4_000).decode(again).fields, decoded.fields);
  return true;
}

const withHeader = (name: string, value: string): Buffer =>
  Buffer.concat([requestBlock, encodeHeaders([[name, value]])]);
/** The header "a: 0" in Huffman's code, which enters the dynamic table; then that entry. */
const indexedBlock = Buffer.from([0x40, 0x81, 0x1f, 0x81, 0x07, 0xbe]);

/** An input is what a client sends after its first settings. It is also read as one block of HPACK. */
export const target: FuzzTarget = {
  words: [
    preface.toString(),
    ':method',
    ':path',
    ':authority',
    'content-length',
    'te',
    'trailers',
    'connection',
    'cookie',
  ],
  seeds: () =>
    [
      [headersFrame(1, { block: withHeader('content-length', '5') }), dataFrame(1, 5, true)],
      [headersFrame(1), dataFrame(1, 3), headersFrame(1, { block: indexedBlock, end: true })],
      [
        ...[1, 3, 5, 7].flatMap((id) => [headersFrame(id), dataFrame(id, 4)]),
        windowUpdateFrame(5, 900),
        windowUpdateFrame(0, 9),
      ],
      [
        headersFrame(1, { open: true }),
        frameOf(frameTypes.continuation, flags.endHeaders, 1, indexedBlock),
        frameOf(frameTypes.reset, 0, 1, Buffer.alloc(4)),
      ],
      [
        ...[1, 3, 5].map((id) => headersFrame(id, { end: true })),
        settingsFrame([
          [settingIds.initialWindowSize, 5_000],
          [settingIds.headerTableSize, 0],
        ]),
        frameOf(frameTypes.ping, 0, 0, Buffer.alloc(8)),
      ],
      [
        frameOf(
          frameTypes.headers,
          flags.padded | flags.priority | flags.endHeaders,
          1,
          Buffer.concat([Buffer.alloc(6), requestBlock]),
        ),
      ],
      [Buffer.from([0x3f, 0x21]), indexedBlock, withHeader(':authority', 'web')],
    ].map((parts) => Buffer.concat(parts)),
  check(input) {
    const discardMs = input.length % 2 === 0 ? undefined : 1_000;
    const whole = serve([input], discardMs);
    const split = serve(piecesOf(input), discardMs);
    // Answers are sent between the pieces, so later frames may meet closed streams. The first request has no answer.
    const [first, other] = [whole, split].map(
      ([served]) => served && [served.request.head.path, served.request.head.fields],
    );
    deepStrictEqual(other, first);
    return checkHeaderBlock(input) || whole.length > 0;
  },
};
