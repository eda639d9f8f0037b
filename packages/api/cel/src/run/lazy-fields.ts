import { getOwn } from '@trireme/base';
import { Failure, Mapping, type Value } from '../values/value.ts';
import type { Evaluation } from './evaluate.ts';

/**
 * An object whose fields are evaluated when an expression first uses them, like `variables` of admission policies. An
 * expression that uses a field which failed fails with the same message.
 */
export function lazyFields(fields: Readonly<Record<string, () => Evaluation>>): Value {
  return new LazyFields(fields);
}

class LazyFields extends Mapping {
  readonly #fields: Readonly<Record<string, () => Evaluation>>;
  readonly #values = new Map<string, Value>();

  constructor(fields: Readonly<Record<string, () => Evaluation>>) {
    super();
    this.#fields = fields;
  }

  override get size(): number {
    return Object.keys(this.#fields).length;
  }

  override find(key: Value): Value | undefined {
    const evaluate = typeof key === 'string' ? getOwn(this.#fields, key) : undefined;
    if (!evaluate) return undefined;
    const before = this.#values.get(String(key));
    if (before !== undefined) return before;
    const result = evaluate();
    const value = 'value' in result ? result.value : new Failure(result.error.message);
    this.#values.set(String(key), value);
    return value;
  }

  override keys(): readonly Value[] {
    return Object.keys(this.#fields);
  }
}
