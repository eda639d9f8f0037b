import { bytesOfString } from '@trireme/base';
import { expect, it } from 'vitest';
import { fieldLines } from './fields.ts';
import { HeadReader, plainBytes } from './head-reader.ts';
import { parseLooseHead } from './parse-loose-head.ts';

function fieldsOf(text: string, like: 'go' | 'nginx'): string | undefined {
  try {
    const head = parseLooseHead(text.replaceAll('|', '\r\n'), 'GET', like);
    return `${head.status} ${fieldLines(head.fields).trim().replaceAll('\r\n', '|')}${head.keepsAlive ? ' kept' : ''}`;
  } catch {
    return undefined;
  }
}

const length = 'content-length: 1';

it.each([
  [`HTTP/1.1 200 OK|${length}`, `200 ${length} kept`, `200 ${length} kept`],
  [`HTTP/1.1   200|${length}`, `200 ${length}`, `200 ${length}`],
  ['HTTP/2.0 200 \x01', '200 ', '200 '],
  ['HTTP/1.1 200 OK|A: b| c', '200 a: b c', undefined],
  ['HTTP/1.1 200 OK|My Header: b|A: b', '200 a: b', undefined],
  [`HTTP/1.1 200 OK|${length}|Transfer-Encoding: chunked`, '200 transfer-encoding: chunked', undefined],
  ['HTTP/1.1 200 OK|X-Time(ms): 1|word|A: b\x1bc', undefined, '200 a: b c'],
  ['HTTP/1.1 200 OK|A: b\rSet-Cookie: c', undefined, undefined],
  ['HTTP/1.1 200 OK|A: \0', undefined, undefined],
  [`HTTP/1.1 200 OK|${length}|content-length: 2`, undefined, undefined],
  ['200 OK', undefined, undefined],
])('reads %j as Go and nginx do', (text, go, nginx) => {
  expect([fieldsOf(text, 'go'), fieldsOf(text, 'nginx')]).toEqual([go, nginx]);
});

it('tells for each head whether a line ended without CR, and limits the lines', () => {
  const reader = new HeadReader(plainBytes, { maxBytes: 1 << 20, allowsBareLf: true });
  expect(reader.read(bytesOfString('a\nb\r\n\r\n'))).toMatchObject({ text: 'a\r\nb', hasBareLf: true });
  expect(reader.read(bytesOfString('a\r'))).toBeUndefined();
  expect(reader.read(bytesOfString('\n\r\n'))).toMatchObject({ text: 'a', hasBareLf: false });
  expect(() => reader.read(bytesOfString('a:\n'.repeat(30_000)))).toThrow('lines');
});
