import fc from 'fast-check';
import { expect, it } from 'vitest';
import { fromHeaderValue, rawBytes, rawText, toHeaderValue } from './byte-texts.ts';
import { concatBytes, fromUtf8, utf8 } from './bytes.ts';

const anyText = fc.string({ unit: 'binary' });
/** Overlong forms of '/' and NUL, a surrogate, a code beyond Unicode, a cut sequence, and a byte order mark. */
const edges = fc
  .constantFrom(
    [0xc0, 0xaf],
    [0xe0, 0x80, 0x80],
    [0xed, 0xb2, 0x80],
    [0xf4, 0x90, 0x80, 0x80],
    [0xf0, 0x9f, 0x92],
    [0xef, 0xbb, 0xbf],
  )
  .map((bytes) => Uint8Array.from(bytes));

it('gives any bytes back', () => {
  const bytes = fc.array(fc.oneof(fc.uint8Array(), anyText.map(utf8), edges)).map(concatBytes);
  fc.assert(fc.property(bytes, (given) => void expect(rawBytes(rawText(given))).toEqual(given)));
});

it('reads valid UTF-8 as usual, also beside an invalid byte', () => {
  fc.assert(
    fc.property(anyText, (text) => {
      expect(rawText(utf8(text))).toBe(text);
      expect(rawText(concatBytes([Uint8Array.of(0xff), utf8(text)]))).toBe(`\udcff${text}`);
    }),
  );
});

it('makes no slash, dot or NUL from a lone surrogate', () => {
  expect(fromUtf8(rawBytes('\udc2f\udc2e\udc00'))).toBe('\ufffd\ufffd\ufffd');
});

it('keeps a byte order mark', () => expect(fromUtf8(utf8('\ufeffa'))).toBe('\ufeffa'));

it('carries a text in a header', () => {
  expect(toHeaderValue('Jos\xe9')).toBe('Jos\xc3\xa9');
  expect(['Jos\xc3\xa9', 'Jos\xe9', '\xc3\u01a9'].map(fromHeaderValue)).toEqual(['Jos\xe9', 'Jos\xe9', '\xc3\u01a9']);
});
