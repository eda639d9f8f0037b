import { deepStrictEqual, ok } from 'node:assert';
import { readFileSync } from 'node:fs';
import { celTypes, createCelEnvironment, toJson, typeOfSchema } from '@trireme/cel';
import { deployment } from '../objects.ts';
import { expandedText, type FuzzTarget, textWords } from '../target.ts';

const text = { type: 'string', maxLength: 20 };
const self = typeOfSchema({
  type: 'object',
  properties: {
    n: { type: 'integer' },
    x: { type: 'number' },
    s: text,
    absent: text,
    at: { type: 'string', format: 'date-time' },
    port: { 'x-kubernetes-int-or-string': true },
    set: { type: 'array', maxItems: 5, items: text, 'x-kubernetes-list-type': 'set' },
    map: { type: 'object', maxProperties: 5, additionalProperties: text },
  },
});
const environment = createCelEnvironment({
  variables: { self: self ?? celTypes.dyn, object: celTypes.dyn },
  libraries: ['bindings', 'patches'],
});
const variables = {
  self: { n: 3, x: 1.5, s: 'añb', at: '2026-01-02T03:04:05Z', port: 80, set: ['a', 'b'], map: { a: 'b' } },
  object: deployment,
};
/** Low, so that the fuzzer does not spend its time in loops that the limit ends. */
const costLimit = 10_000;

/** The expressions in the tables of the package's tests. */
function testedExpressions(): readonly string[] {
  return ['functions/functions', 'run/evaluate'].flatMap((name) => {
    const source = readFileSync(new URL(`../../../../packages/api/cel/src/${name}.test.ts`, import.meta.url), 'utf8');
    return [...source.matchAll(/^ +\['([^'\\]+)', /gm)].map(([, expression = '']) => expression);
  });
}

/** An input is an expression. Neither compiling nor evaluating it may throw. */
export const target: FuzzTarget = {
  words: [
    ...textWords,
    ...[
      'self.s',
      'self.n',
      'self.set',
      'self.map',
      'self.at',
      'object',
      'dyn(',
      '.?',
      '[?',
      ' in ',
      '.all(x, ',
      '.map(x, ',
    ],
    ...[
      '9223372036854775807',
      '-9223372036854775808',
      '18446744073709551615u',
      '1e308',
      '0.0/0.0',
      'b"\\xff"',
      '"\\U0001F600"',
    ],
  ],
  seeds: () =>
    [
      ...testedExpressions().filter((source) => !('error' in environment.compile(source))),
      'self.set.all(x, x in self.map || x.size() < self.n) && !has(self.absent) ? self.x : -1.0',
      'self.at.getHours("Europe/Berlin") + (self.at - timestamp(0)).getMinutes() + int(self.port)',
      'cel.bind(c, object.spec.template.spec.containers, c.filter(x, x.?image.hasValue()).map(x, {x.name: x}))',
      '[JSONPatch{op: "add", path: "/" + jsonpatch.escapeKey(self.s), value: Object.spec{a: 1}}]',
      '«1 (»«1 1 + »2«1 )» == [«1 §, »5].size()',
    ].map((source) => Buffer.from(source)),
  check(input) {
    const program = environment.compile(expandedText(input));
    if ('error' in program) return false;
    const { min, max } = program.estimateCost();
    ok(min >= 0 && min <= max, `the estimated cost is ${min} to ${max}`);
    const [outcome, again] = [1, 2].map(() => {
      const result = program.evaluate(variables, { costLimit });
      ok(result.cost >= 0, `the cost is ${result.cost}`);
      return [result.cost, 'error' in result ? result.error : toJson(result.value)];
    });
    deepStrictEqual(again, outcome);
    return true;
  },
};
