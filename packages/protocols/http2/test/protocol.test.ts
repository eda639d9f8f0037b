import { describe, expect, it } from 'vitest';
import { preface } from '../src/frames.ts';
import { encodeHeaders } from '../src/hpack/header-encoder.ts';
import { errorCodes, resetCode } from './codes.ts';
import {
  ConnectionHarness,
  dataFrame,
  flags,
  frameOf,
  frameTypes,
  headersFrame,
  requestBlock,
  settingsFrame,
  windowUpdateFrame,
} from './connection-harness.ts';

const head = encodeHeaders([[':status', '200']]);
const trailers = encodeHeaders([['grpc-status', '0']]);
const settings = (id: number, value: number): Buffer => settingsFrame([[id, value]]);
const number = (value: number): Buffer => {
  const out = Buffer.alloc(4);
  out.writeUInt32BE(value);
  return out;
};
const frame = (type: keyof typeof frameTypes, stream: number, payload: Buffer, bits = 0): Buffer =>
  frameOf(frameTypes[type], bits, stream, payload);

describe('a connection', () => {
  it('sends its settings, and acknowledges those of the peer', () => {
    const harness = new ConnectionHarness();
    expect(harness.said()).toEqual(['settings', 'windowUpdate 0 34465']);
    harness.read(preface.subarray(0, 5));
    harness.read(preface.subarray(5), settingsFrame([]));
    expect([harness.said(), harness.events]).toEqual([['settings ack'], ['settings']]);
  });

  it('sends headers, body and trailers of an answer in one write', () => {
    const harness = new ConnectionHarness().begin();
    harness.read(headersFrame(1), dataFrame(1, 5, true));
    const { request, told } = harness.served[0] ?? {};
    expect([request?.head.path, told]).toEqual(['/', ['body 5', 'end']]);
    harness.writes.length = 0;
    request?.respond(head);
    request?.end(Buffer.from('hello'), trailers);
    expect(harness.said()).toEqual(['headers 1', 'data 1 5', 'headers 1 end']);
    expect([harness.writes.length, told?.at(-1), harness.connection.openRequests]).toEqual([1, 'close', 0]);
  });

  it.each([
    ['without a body', undefined, undefined, ['headers 1 end']],
    ['with a body only', 'hello', undefined, ['headers 1', 'data 1 5 end']],
    ['with trailers only', undefined, trailers, ['headers 1', 'headers 1 end']],
    ['with an empty body', '', undefined, ['headers 1 end']],
  ])('ends an answer %s', (_how, body, last, said) => {
    const harness = new ConnectionHarness().begin();
    harness.read(headersFrame(1, { end: true }));
    harness.served[0]?.request.respond(head);
    harness.served[0]?.request.end(body === undefined ? undefined : Buffer.from(body), last);
    expect(harness.said()).toEqual(said);
  });

  it('asks the caller to stop sending after an early answer', () => {
    const harness = new ConnectionHarness({}, ({ request }) => {
      request.respond(head);
      request.end();
    }).begin();
    harness.read(headersFrame(1));
    expect(harness.said()).toEqual(['headers 1 end', 'reset 1 code 0']);
    expect(harness.served[0]?.told).toEqual(['close']);
    // Frames that were already sent are accepted.
    harness.read(dataFrame(1, 5), dataFrame(1, 5, true), windowUpdateFrame(1, 5));
    expect([harness.said(), harness.events]).toEqual([[], ['settings']]);
  });

  it('handles a request that ended immediately, without a reset', () => {
    const harness = new ConnectionHarness({}, ({ request }) => {
      request.respond(head);
      request.end();
    }).begin();
    harness.read(headersFrame(1, { end: true }));
    expect([harness.said(), harness.served[0]?.told]).toEqual([['headers 1 end'], ['close']]);
  });

  it('joins header blocks from several frames, and accepts trailers', () => {
    const harness = new ConnectionHarness().begin();
    harness.read(
      headersFrame(1, { block: requestBlock.subarray(0, 2), open: true }),
      frame('continuation', 1, requestBlock.subarray(2, 3)),
      frame('continuation', 1, requestBlock.subarray(3), flags.endHeaders),
      dataFrame(1, 3),
      headersFrame(1, { block: trailers, end: true }),
    );
    expect(harness.served[0]?.told).toEqual(['body 3', 'end']);
  });

  it('ignores padding and priorities', () => {
    const harness = new ConnectionHarness().begin();
    const padded = Buffer.concat([Buffer.from([2, 0, 0, 0, 0, 1]), requestBlock, Buffer.alloc(2)]);
    harness.read(
      frame('headers', 1, padded, flags.endHeaders | flags.padded | flags.priority),
      frame('data', 1, Buffer.from([3, 1, 1, 0, 0, 0]), flags.padded | flags.endStream),
      frame('priority', 1, Buffer.alloc(5)),
      frameOf(99, 0, 0, Buffer.from('unknown')),
    );
    expect(harness.served[0]?.told).toEqual(['body 2', 'end']);
  });

  it('answers pings, and reports answers to its own', () => {
    const harness = new ConnectionHarness().begin();
    harness.connection.ping();
    harness.read(frame('ping', 0, Buffer.alloc(8)), frame('ping', 0, Buffer.alloc(8), flags.ack));
    expect([harness.said(), harness.events.slice(1)]).toEqual([
      ['ping', 'ping ack'],
      ['ping', 'pong'],
    ]);
  });

  it('closes after a drain, and accepts no new requests', () => {
    const harness = new ConnectionHarness().begin();
    harness.read(headersFrame(1, { end: true }));
    harness.connection.drain();
    harness.read(headersFrame(3, { end: true }));
    expect([harness.said(), harness.events, harness.served.length]).toEqual([['goAway 1 code 0'], ['settings'], 1]);
    harness.served[0]?.request.respond(head);
    harness.served[0]?.request.end();
    expect([harness.said(), harness.events]).toEqual([['headers 1 end'], ['settings', 'end']]);
  });

  it('completes open requests after a drain, and ignores later ones', () => {
    const harness = new ConnectionHarness().begin();
    harness.read(headersFrame(1));
    harness.connection.drain();
    harness.read(headersFrame(3), dataFrame(3, 500, true), headersFrame(5), dataFrame(5, 1), windowUpdateFrame(3, 5));
    harness.read(frame('reset', 5, number(8)), dataFrame(1, 7, true));
    expect([harness.said(), harness.events, harness.served[0]?.told]).toEqual([
      ['goAway 1 code 0'],
      ['settings'],
      ['body 7', 'end'],
    ]);
  });

  it('notifies open requests when it is lost', () => {
    const harness = new ConnectionHarness().begin();
    harness.read(headersFrame(1), headersFrame(3));
    harness.connection.lost();
    expect(harness.served.map(({ told }) => told)).toEqual([['close'], ['close']]);
    harness.served[0]?.request.end(Buffer.from('late'));
    expect(harness.said()).toEqual([]);
  });

  it('announces an empty dynamic table with its first headers, and after each change by the peer', () => {
    const harness = new ConnectionHarness({}, ({ request }) => {
      request.respond(head);
      request.end();
    }).begin([[1, 0]]);
    const blocks = (): number[] =>
      harness
        .take()
        .filter(({ type }) => type === frameTypes.headers)
        .map(({ payload }) => payload[0] ?? 0);
    harness.read(headersFrame(1, { end: true }), headersFrame(3, { end: true }));
    expect(blocks()).toEqual([0x20, 0x88]);
    harness.read(settings(1, 4_096), headersFrame(5, { end: true }));
    expect(blocks()).toEqual([0x20]);
  });

  it('splits large header blocks into several frames', () => {
    const harness = new ConnectionHarness().begin();
    harness.read(headersFrame(1, { end: true }));
    harness.served[0]?.request.respond(encodeHeaders([['x', 'y'.repeat(40_000)]]));
    harness.served[0]?.request.end();
    const frames = harness.take();
    expect(frames.map(({ type, flags: bits }) => [type, bits])).toEqual([
      [frameTypes.headers, flags.endStream],
      [frameTypes.continuation, 0],
      [frameTypes.continuation, flags.endHeaders],
    ]);
  });
});

const tenBytesBlock = Buffer.concat([requestBlock, encodeHeaders([['content-length', '10']])]);
const ofTenBytes = headersFrame(1, { block: tenBytesBlock });

describe('a request is refused', () => {
  it.each([
    ['that is malformed', headersFrame(1, { block: encodeHeaders([[':method', 'GET']]) }), 'protocolError'],
    [
      'whose trailers end nothing',
      Buffer.concat([headersFrame(1), headersFrame(1, { block: trailers })]),
      'protocolError',
    ],
    ['that goes on after its end', Buffer.concat([headersFrame(1, { end: true }), dataFrame(1, 1)]), 'streamClosed'],
    [
      'that goes on after the client has reset it',
      Buffer.concat([headersFrame(1), frame('reset', 1, number(8)), dataFrame(1, 1), dataFrame(1, 1)]),
      'streamClosed',
    ],
    [
      'that is longer than announced',
      Buffer.concat([ofTenBytes, dataFrame(1, 6), dataFrame(1, 6), dataFrame(1, 6)]),
      'protocolError',
    ],
    ['that is shorter than announced', Buffer.concat([ofTenBytes, dataFrame(1, 9, true)]), 'protocolError'],
    ['that announces a body and has none', headersFrame(1, { block: tenBytesBlock, end: true }), 'protocolError'],
    ['that begins again', Buffer.concat([headersFrame(1, { end: true }), headersFrame(1)]), 'streamClosed'],
    ['whose window grows by nothing', Buffer.concat([headersFrame(1), windowUpdateFrame(1, 0)]), 'protocolError'],
    [
      'whose window grows too large',
      Buffer.concat([headersFrame(1), windowUpdateFrame(1, 2 ** 31 - 1)]),
      'flowControlError',
    ],
  ] as const)('%s', (_what, bytes, code) => {
    const harness = new ConnectionHarness().begin();
    harness.read(bytes);
    expect(harness.said()).toEqual([resetCode(1, code)]);
    expect(harness.served.map(({ told }) => told.at(-1))).toEqual(harness.served.map(() => 'close'));
    // The connection goes on.
    harness.read(headersFrame(3));
    expect(harness.connection.openRequests).toBe(1);
  });

  it('above the limit of concurrent requests', () => {
    const harness = new ConnectionHarness({ maxConcurrentStreams: 2 }).begin();
    harness.read(headersFrame(1), headersFrame(3), headersFrame(5));
    expect(harness.said()).toEqual([resetCode(5, 'refusedStream')]);
  });

  it.each([
    ['are taken', [windowUpdateFrame(0, 200_000), windowUpdateFrame(1, 200_000)]],
    ['are given up', [frame('reset', 1, number(8))]],
  ])('while the answers before it are not taken, until they %s', (_how, then) => {
    const harness = new ConnectionHarness().begin();
    harness.read(headersFrame(1, { end: true }));
    harness.served[0]?.request.respond(head);
    harness.served[0]?.request.end(Buffer.alloc(200_000));
    harness.take();
    harness.read(headersFrame(3));
    expect(harness.said()).toEqual([resetCode(3, 'enhanceYourCalm')]);
    harness.read(...then);
    harness.read(headersFrame(5));
    expect(harness.connection.openRequests).toBe(1);
  });

  it('with status 431 if its headers are too large', () => {
    const harness = new ConnectionHarness().begin();
    const large = Buffer.concat([requestBlock, encodeHeaders([['x', 'y'.repeat(2_000)]])]);
    harness.read(headersFrame(1, { block: large }));
    expect([harness.said(), harness.served]).toEqual([['headers 1 end', 'reset 1 code 0'], []]);
  });
});

describe('a connection is ended', () => {
  const open = headersFrame(1);
  it.each([
    ['by another preface', Buffer.from('GET / HTTP/1.1\r\n'), 'protocolError', false],
    ['by another first frame', Buffer.concat([preface, open]), 'protocolError', false],
    ['by a frame that is too large', Buffer.from('004001000000000001', 'hex'), 'frameSizeError'],
    ['by headers that cannot be read', headersFrame(1, { block: Buffer.from([0xff, 0xff]) }), 'compressionError'],
    ['by a request with an even number', headersFrame(2), 'protocolError'],
    ['by headers of no stream', headersFrame(0), 'protocolError'],
    [
      'by headers that do not go on',
      Buffer.concat([headersFrame(1, { open: true }), dataFrame(1, 1)]),
      'protocolError',
    ],
    [
      'by headers that go on elsewhere',
      Buffer.concat([headersFrame(1, { open: true }), frame('continuation', 3, Buffer.alloc(0))]),
      'protocolError',
    ],
    ['by a continuation of nothing', frame('continuation', 1, requestBlock, flags.endHeaders), 'protocolError'],
    [
      'by headers without an end',
      Buffer.concat([headersFrame(1, { open: true }), frame('continuation', 1, Buffer.alloc(3_000))]),
      'enhanceYourCalm',
    ],
    ['by a body without a request', dataFrame(1, 1), 'protocolError'],
    [
      'by more padding than frame',
      Buffer.concat([open, frame('data', 1, Buffer.from([9]), flags.padded)]),
      'protocolError',
    ],
    ['by more than the window of a stream', Buffer.concat([open, dataFrame(1, 1_001)]), 'flowControlError'],
    ['by a reset without a request', frame('reset', 1, number(8)), 'protocolError'],
    ['by a reset of another size', Buffer.concat([open, frame('reset', 1, Buffer.alloc(5))]), 'frameSizeError'],
    ['by a setting that is cut off', frame('settings', 0, Buffer.alloc(5)), 'frameSizeError'],
    ['by settings of a stream', frame('settings', 1, Buffer.alloc(0)), 'protocolError'],
    [
      'by an answer to settings that says something',
      frame('settings', 0, Buffer.alloc(6), flags.ack),
      'frameSizeError',
    ],
    ['by a window that is too large', settings(4, 2 ** 31), 'flowControlError'],
    ['by frames that are too small', settings(5, 16_383), 'protocolError'],
    ['by a push that is neither on nor off', settings(2, 2), 'protocolError'],
    ['by a push', frame('pushPromise', 1, Buffer.alloc(4)), 'protocolError'],
    ['by a ping of another size', frame('ping', 0, Buffer.alloc(7)), 'frameSizeError'],
    ['by a ping of a stream', frame('ping', 1, Buffer.alloc(8)), 'protocolError'],
    ['by a window update of another size', frame('windowUpdate', 0, Buffer.alloc(3)), 'frameSizeError'],
    ['by a window that grows by nothing', windowUpdateFrame(0, 0), 'protocolError'],
    ['by a window that grows too large', windowUpdateFrame(0, 2 ** 31 - 1), 'flowControlError'],
    ['by a window of no request', windowUpdateFrame(1, 1), 'protocolError'],
    [
      'by settings that make a window too large',
      Buffer.concat([open, windowUpdateFrame(1, 2 ** 31 - 1 - 65_535), settings(4, 65_536)]),
      'flowControlError',
    ],
    ['by a stream that depends on itself', frame('priority', 1, Buffer.from([0, 0, 0, 1, 0])), 'protocolError'],
    ['by a request with a lower number', Buffer.concat([headersFrame(3), headersFrame(1)]), 'protocolError'],
    ['by a priority of another size', frame('priority', 1, Buffer.alloc(4)), 'frameSizeError'],
    ['by an end of a stream', frame('goAway', 1, Buffer.alloc(8)), 'protocolError'],
  ] as const)('%s', (_what, bytes, code, begins: boolean = true) => {
    const harness = new ConnectionHarness();
    if (begins) harness.begin();
    harness.take();
    harness.read(bytes);
    const last = harness.said().at(-1) ?? '';
    expect(last).toMatch(new RegExp(`^goAway \\d+ code ${errorCodes[code]} \\w`));
    expect(harness.events.at(-1)).toBe('end');
    // Nothing comes after it.
    harness.read(headersFrame(7));
    expect([harness.said(), harness.served.length < 2]).toEqual([[], true]);
  });

  it('if many streams together exceed its window', () => {
    const harness = new ConnectionHarness({ connectionWindowBytes: 65_535, streamWindowBytes: 40_000 }, ({ request }) =>
      request.pause(),
    ).begin();
    const bodies = (stream: number): Buffer =>
      Buffer.concat([headersFrame(stream), dataFrame(stream, 16_000), dataFrame(stream, 16_000)]);
    harness.read(bodies(1), bodies(3));
    expect(harness.said()).toEqual([]);
    harness.read(headersFrame(5), dataFrame(5, 2_000));
    expect(harness.said().at(-1)).toMatch(`code ${errorCodes.flowControlError}`);
  });

  const flood = (bytes: Buffer, times: number): Buffer => Buffer.concat(Array.from({ length: times }, () => bytes));
  it.each([
    ['empty bodies', flood(dataFrame(1, 0), 10_100)],
    ['priorities', flood(frame('priority', 1, Buffer.alloc(5)), 10_100)],
    ['frames that nobody knows', flood(frameOf(99, 0, 0, Buffer.alloc(0)), 10_100)],
    [
      'windows of requests that are over',
      Buffer.concat([frame('reset', 1, number(8)), flood(windowUpdateFrame(1, 1), 10_100)]),
    ],
    ['resets', flood(frame('reset', 1, number(8)), 20_100)],
  ])('by a flood of %s', (_of, bytes) => {
    const harness = new ConnectionHarness().begin();
    harness.read(headersFrame(1), bytes);
    expect(harness.said().at(-1)).toMatch(`code ${errorCodes.enhanceYourCalm}`);
  });

  it.each([
    ['pings', frame('ping', 0, Buffer.alloc(8))],
    ['settings', settingsFrame([])],
  ])('by a flood of %s whose answers are not taken', (_of, bytes) => {
    const harness = new ConnectionHarness().begin();
    harness.isBlocked = true;
    for (let turn = 0; turn < 200 && harness.events.at(-1) !== 'end'; turn++) harness.read(flood(bytes, 1_000));
    expect(harness.said().at(-1)).toMatch(`code ${errorCodes.enhanceYourCalm}`);
  });
});

describe('the rest of a request after an early answer', () => {
  const answered = (first = headersFrame(1)): ConnectionHarness => {
    const harness = new ConnectionHarness({ discardMs: 1000 }, ({ request }) => {
      request.respond(head);
      request.end();
    }).begin();
    harness.read(first);
    expect(harness.said()).toEqual(['headers 1 end', 'windowUpdate 1 1000']);
    return harness;
  };

  it('is discarded up to its end', () => {
    const harness = answered();
    harness.read(dataFrame(1, 900), dataFrame(1, 900, true));
    expect([harness.said(), harness.served[0]?.told]).toEqual([['windowUpdate 1 900'], ['close']]);
  });

  it.each([
    ['is too long', dataFrame(1, 11), 'protocolError'],
    ['has trailers that end nothing', headersFrame(1, { block: trailers }), 'protocolError'],
    ['grows the window by nothing', windowUpdateFrame(1, 0), 'protocolError'],
    ['grows the window too far', windowUpdateFrame(1, 2 ** 31 - 1), 'flowControlError'],
  ] as const)('is refused if it %s, and later frames are ignored', (_, bytes, code) => {
    const harness = answered(ofTenBytes);
    harness.read(bytes, dataFrame(1, 1), headersFrame(1, { block: trailers, end: true }));
    expect(harness.said()).toEqual([resetCode(1, code)]);
  });

  it('is refused after some time', () => {
    const harness = answered();
    harness.nowMs = 1001;
    harness.read(dataFrame(1, 900));
    expect(harness.said()).toEqual(['reset 1 code 0']);
  });

  it('is refused if many others go on', () => {
    const harness = answered();
    harness.read(headersFrame(3), headersFrame(5));
    expect(harness.said()).toContain('reset 1 code 0');
  });
});
