import { describe, expect, it } from 'vitest';
import { requestHead } from './request-head.ts';

const start = [':method POST', ':scheme https', ':path /a.B/C?d'];
const head = (...lines: readonly string[]) =>
  requestHead(
    lines.map((line) => {
      const space = line.indexOf(' ');
      return { name: line.slice(0, space), value: line.slice(space + 1) };
    }),
  );

describe('requestHead', () => {
  it('reads a request', () => {
    const read = head(...start, ':authority a:1', 'te trailers', 'x-a 1', 'x-a 2', 'cookie a=1', 'cookie b=2');
    expect(read).toMatchObject({ method: 'POST', scheme: 'https', path: '/a.B/C?d', authority: 'a:1' });
    expect(['te', 'x-a', 'cookie', 'x-b'].map((name) => read?.header(name))).toEqual([
      'trailers',
      '1, 2',
      'a=1; b=2',
      undefined,
    ]);
    expect(head(...start, 'host b:2')?.authority).toBe('b:2');
  });

  it('takes a value that ends in the byte 0xA0', () => {
    expect(head(...start, 'cookie citt\xc3\xa0')?.header('cookie')).toBe('citt\xc3\xa0');
  });

  it.each([
    ['without a method', [':scheme https', ':path /']],
    ['without a path', [':method GET', ':scheme https']],
    ['with an empty path', [':method GET', ':scheme https', ':path ']],
    ['without a scheme', [':method GET', ':path /']],
    ['with two paths', [...start, ':path /b']],
    ['with a pseudo header of answers', [...start, ':status 200']],
    ['with a pseudo header that nobody knows', [...start, ':protocol websocket']],
    ['with a pseudo header after others', [':method GET', ':scheme https', 'a b', ':path /']],
    ['with capitals in a name', [...start, 'Content-Type text/plain']],
    ['with a blank in a name', [...start, 'a\tb c']],
    ['with an empty name', [...start, ' c']],
    ['with a line feed in a value', [...start, 'a b\nc']],
    ['with a line end in the path', [':method GET', ':scheme https', ':path /\r\na: b']],
    ['with a length that is no number', [...start, 'content-length 0x10']],
    ['with two lengths', [...start, 'content-length 1', 'content-length 2']],
    ['with a blank before a value', [...start, 'a  b']],
    ['with what says how a connection is used', [...start, 'connection keep-alive']],
    ['with an encoding of transfers', [...start, 'transfer-encoding chunked']],
    ['with another te than trailers', [...start, 'te gzip']],
  ])('refuses one %s', (_what, lines) => {
    expect(head(...lines)).toBeUndefined();
  });
});
