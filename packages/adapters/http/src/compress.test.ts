import { randomBytes } from 'node:crypto';
import { gunzipSync } from 'node:zlib';
import { readBody } from '@trireme/ports';
import { expect, it, vi } from 'vitest';
import { compressFor } from './compress.ts';

it('compresses a long stream without piling up listeners', async () => {
  const warn = vi.spyOn(process, 'emitWarning');
  const pieces = Array.from({ length: 20 }, () => randomBytes(70_000));
  async function* stream(): AsyncGenerator<Uint8Array> {
    yield* pieces;
  }
  const { body } = await compressFor('gzip', { status: 200, headers: {}, body: stream(), compressible: true });
  const compressed = (await readBody(body, 1 << 22)) ?? '';
  expect(gunzipSync(compressed).equals(Buffer.concat(pieces))).toBe(true);
  expect(warn).not.toHaveBeenCalled();
});

const answerOf = (body: AsyncIterable<Uint8Array>) =>
  compressFor('gzip', { status: 200, headers: {}, body, compressible: true });

it('leaves a short stream as it is', async () => {
  async function* stream() {
    yield* [Buffer.from('short '), Buffer.from('list')];
  }
  const { headers, body } = await answerOf(stream());
  expect([headers['content-encoding'], String(body)]).toEqual([undefined, 'short list']);
});

it('returns each piece to its source when it is compressed', async () => {
  let made = 0;
  async function* stream() {
    let returned: Uint8Array | undefined;
    for (let i = 0; i < 10; i++) {
      if (!returned) made += 1;
      returned = yield (returned ?? new Uint8Array(200_000)).fill(i);
    }
  }
  const plain = gunzipSync((await readBody((await answerOf(stream())).body, 1 << 22)) ?? '');
  expect(plain.equals(Buffer.concat(Array.from({ length: 10 }, (_, i) => Buffer.alloc(200_000, i))))).toBe(true);
  expect(made).toBe(1);
});

it('ends the source when the reader leaves', async () => {
  let hasEnded = false;
  async function* stream() {
    try {
      for (let i = 0; i < 100; i++) yield randomBytes(200_000);
      throw new Error('the whole stream was read');
    } finally {
      hasEnded = true;
    }
  }
  for await (const _ of (await answerOf(stream())).body) break;
  expect(hasEnded).toBe(true);
});
