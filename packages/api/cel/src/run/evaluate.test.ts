import { describe, expect, it } from 'vitest';
import { createCelEnvironment } from '../environment.ts';
import { readSemver as semverValue } from '../functions/semver-functions.ts';
import { celTypes } from '../types/cel-type.ts';
import { lazyFields } from './lazy-fields.ts';
import { mapsByDomain } from './maps-by-domain.ts';

const environment = createCelEnvironment({
  variables: { self: celTypes.dyn, old: celTypes.optional(celTypes.int) },
  libraries: ['bindings'],
});

function evaluate(source: string, self: unknown, costLimit?: number): unknown {
  const program = environment.compile(source);
  return 'error' in program ? program.error : program.evaluate({ self }, costLimit === undefined ? {} : { costLimit });
}

describe('the cost of an evaluation', () => {
  // These are upstream's numbers.
  it.each<[string, unknown, number]>([
    ['self.a == self.b', { a: 1, b: 1 }, 5],
    ['self.a.startsWith("Rook")', { a: 'Rook takes' }, 3],
    ['self.a.all(x, x > 0)', { a: [1, 2, 3] }, 18],
    ['self.a.all(k, self.a[k] > 0)', { a: { x: 1, y: 2 } }, 17],
    ['self.a in ["x", "y"]', { a: 'x' }, 2],
    ['duration("1h") > duration("1m")', {}, 1],
  ])('%s', (source, self, cost) => {
    expect(evaluate(source, self)).toEqual({ cost, value: true });
  });

  it('ends an evaluation that compiles many large expressions, but not one that repeats one', () => {
    const large = (i: number): string => `[A-\\x{1e900}]{1}(?i)${i}`;
    const rule = 'self.all(p, !"".matches(p))';
    expect(
      evaluate(
        rule,
        Array.from({ length: 100 }, () => large(0)),
      ),
    ).toMatchObject({ value: true });
    expect(
      evaluate(
        rule,
        Array.from({ length: 100 }, (_, i) => large(i)),
      ),
    ).toMatchObject({ error: { reason: 'cost-limit' } });
  });

  it('ends an evaluation', () => {
    const error = { reason: 'cost-limit', message: 'operation cancelled: actual cost limit exceeded' };
    expect(evaluate('self.all(x, x > 0)', [1, 2, 3], 10)).toEqual({ cost: 11, error });
  });
});

describe('failures', () => {
  it.each<[string, unknown]>([
    ['self.a > 0 || true', true],
    ['true || self.a > 0', true],
    ['self.a > 0 && false', false],
    ['[0, 1].exists(x, 1 / x == 1)', true],
  ])('%s hides the failure of one side', (source, value) => {
    expect(evaluate(source, {})).toEqual(expect.objectContaining({ value }));
  });

  it('names the missing key', () => {
    expect(evaluate('self.a', {})).toEqual(
      expect.objectContaining({ error: { reason: 'failed', message: 'no such key: a' } }),
    );
  });
});

it('evaluates a lazy field once, when it is first used', () => {
  let count = 0;
  const self = lazyFields({
    used: () => ({ cost: 1, value: BigInt(++count) }),
    unused: () => ({ cost: 1, error: { reason: 'failed', message: 'never seen' } }),
  });
  expect(evaluate('self.used + self.used == 2', self)).toEqual(expect.objectContaining({ value: true }));
});

it('has an empty map for an unknown domain of a device', () => {
  const self = mapsByDomain({ 'dra.example.com': { model: 'a', version: semverValue('1.2.3') } });
  const known = 'cel.bind(dra, self["dra.example.com"], dra.model == "a" && dra.version.major() == 1)';
  expect(evaluate(`${known} && !("model" in self["other"])`, self)).toEqual(expect.objectContaining({ value: true }));
});

it('reads undefined as an empty optional', () => {
  const program = environment.compile('old.orValue(5)');
  if ('error' in program) throw new Error(program.error);
  expect([program.evaluate({}), program.evaluate({ old: 3 })]).toEqual([
    expect.objectContaining({ value: 5n }),
    expect.objectContaining({ value: 3n }),
  ]);
});

describe('long chains', () => {
  const environment = createCelEnvironment({ variables: {} });

  it('refuses chains in parentheses that add up to a deep tree', () => {
    const source = `${'('.repeat(50)}1${`${'+1'.repeat(150)})`.repeat(50)}`;
    expect(environment.compile(source)).toMatchObject({ error: expect.stringContaining('recursion limit exceeded') });
  });

  it('does not double the work with each optMap', () => {
    const program = environment.compile(`optional.of(0)${'.optMap(x, x + 1)'.repeat(40)}.value()`);
    expect('error' in program ? program : program.evaluate({})).toMatchObject({ value: 40n });
  });
});
