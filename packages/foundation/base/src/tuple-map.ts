interface Branch<Value> {
  value: Value | undefined;
  next: Map<string, Branch<Value>> | undefined;
}

/**
 * Keeps a value for each list of texts. On hot paths it replaces a joined key, which would be built and hashed for every lookup.
 * It never forgets, so the number of keys must be bounded.
 */
export class TupleMap<Value extends object, Key extends readonly string[] = readonly string[]> {
  readonly #root: Branch<Value> = { value: undefined, next: undefined };
  readonly #create: (key: Key) => Value;

  constructor(create: (key: Key) => Value) {
    this.#create = create;
  }

  /** Creates the value at the first call for a key. */
  at(key: Key): Value {
    let branch = this.#root;
    for (const text of key) {
      branch.next ??= new Map();
      let next = branch.next.get(text);
      if (!next) {
        next = { value: undefined, next: undefined };
        branch.next.set(text, next);
      }
      branch = next;
    }
    branch.value ??= this.#create(key);
    return branch.value;
  }
}
