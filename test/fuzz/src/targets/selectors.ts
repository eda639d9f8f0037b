import { deepStrictEqual, strictEqual } from 'node:assert';
import {
  type LabelSelector,
  type Labels,
  parseFieldSelector,
  parseLabelSelector,
  SelectorError,
} from '@trireme/api-machinery';
import { expandedText, type FuzzTarget, textWords, unlessRefused } from '../target.ts';

/** The meaning of a selector, written without regard to speed. Undefined if it compares numbers. */
function selects({ requirements }: LabelSelector, labels: Labels): boolean | undefined {
  if (requirements.some(({ operator }) => operator === 'gt' || operator === 'lt')) return undefined;
  const known = new Map(Object.entries(labels));
  return requirements.every(({ key, operator, values }) => {
    const isFound = values.length === 0 ? known.has(key) : values.some((value) => value === known.get(key));
    return ['!', '!=', 'notin'].includes(operator) ? !isFound : isFound;
  });
}

function checkLabels(text: string): boolean {
  const selector = unlessRefused([SelectorError], () => parseLabelSelector(text));
  if (!selector) return false;
  const own = Object.fromEntries(selector.requirements.map(({ key, values }) => [key, values[0] ?? '']));
  for (const labels of [{}, own, { app: 'web', size: '4' }]) {
    const matches = selector.matches(labels);
    strictEqual(matches, selects(selector, labels) ?? matches);
  }
  deepStrictEqual(parseLabelSelector(selector.toString()).requirements, selector.requirements);
  return true;
}

function checkFields(text: string): boolean {
  const selector = unlessRefused([SelectorError], () => parseFieldSelector(text));
  if (!selector) return false;
  const termsOf = ({ requirements }: typeof selector): string[] =>
    requirements.map((each) => JSON.stringify(each)).sort();
  // A field that ends in a part of an operator or in an escape has no text of its own. No kind has such a field.
  if (selector.requirements.every(({ field }) => !/[!\\]$/.test(field)))
    deepStrictEqual(termsOf(parseFieldSelector(selector.toString())), termsOf(selector));
  selector.matches((field) => selector.requiredValue(field) ?? '');
  return true;
}

/** An input is read both as a label selector and as a field selector. */
export const target: FuzzTarget = {
  words: [...textWords, ' in (', ' notin (', '!=', '==', '\\,', '\\=', '9223372036854775807'],
  seeds: () =>
    [
      'app=web,tier in (a,b),!old,size>3',
      'example.com/role notin (db,),a==b,c!=d,size<10,exists',
      'metadata.name=web,status.phase!=Running,a==b\\,c',
      '«2 key§=value,»a in («2 v§,»b)',
    ].map((text) => Buffer.from(text)),
  check(input) {
    const text = expandedText(input);
    return [checkLabels(text), checkFields(text)].includes(true);
  },
};
