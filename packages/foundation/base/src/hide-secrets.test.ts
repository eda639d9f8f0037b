import { expect, it } from 'vitest';
import { CodedError, messageOf, stackOf } from './coded-error.ts';
import { hideSecrets, rethrowWithout } from './hide-secrets.ts';

it.each([
  ['as it is', 'hunter22', 'bad: hunter22, xhunter22x', 'bad: ***, x***x'],
  ['quoted', 'a"b\\cdef', 'bad: "a\\"b\\\\cdef"', 'bad: "***"'],
  ['in a URL', 'p@ss/word', 'GET https://a:p%40ss%2Fword@host', 'GET https://a:***@host'],
  ['in base64', 'user:word', 'Basic dXNlcjp3b3Jk', 'Basic ***'],
  ['line by line', 'first line\nsecond line\n', 'bad: second line', 'bad: ***'],
  ['around a NUL', 'before\0after', 'bad: "before\\x00 after"', 'bad: "***\\x00 ***"'],
  ['cut at its end', '0123456789abcdefghijklmnop', 'bad: 0123456789abcdefghi...', 'bad: ***...'],
  ['that is short only as a word', 'user', 'no users for user', 'no users for ***'],
  ['that is short after a quoted line end', 'pw123', '"password:\\npw123"', '"password:\\n***"'],
  ['never with less than four characters', '80', 'port 80', 'port 80'],
])('hides a value %s', (_, value, text, shown) => {
  expect(hideSecrets(text, [value])).toBe(shown);
});

it('hides values that overlap', () => {
  expect(hideSecrets('<abcdefghijkl>', ['abcdefgh', 'efghijkl'])).toBe('<***>');
});

it('keeps the code of an error, and drops a cause that may quote the value', async () => {
  const error = new CodedError('refused', 'bad hunter22', { cause: new Error('hunter22') });
  const thrown = await Promise.reject(error)
    .catch(rethrowWithout(['hunter22']))
    .catch((each: CodedError) => each);
  expect([thrown.code, thrown.message, thrown.cause]).toEqual(['refused', 'bad ***', undefined]);
  await expect(Promise.reject(error).catch(rethrowWithout(['other value']))).rejects.toBe(error);
});

it.each(['hunter22', '{"password":hunter22}', `{"a":"${'x'.repeat(99)}","password":hunter22,"b":"${'x'.repeat(99)}"}`])(
  'leaves out the text that JSON.parse quotes: %#',
  async (text) => {
    const error: unknown = await (async () => JSON.parse(text))().catch((each: unknown) => each);
    expect(String(error)).toContain('hunter22');
    expect(`${messageOf(error)} ${stackOf(error)}`).not.toContain('hunter');
  },
);

it('cuts a text that would take long to search, and shows no part of a value at the cut', () => {
  const lines = (count: number): string => Array.from({ length: count }, (_, i) => `password${i}`).join('\n');
  expect(hideSecrets('bad: password1', [lines(5000)])).toBe('bad: ***');
  expect(hideSecrets(`bad: ${'password1'.repeat(1000)}`, [lines(5000)])).toMatch(/^bad: \*\*\*\[cut/);
  expect(hideSecrets('bad: password39999', [lines(40_000)])).toMatch(/^\[cut/);
});
