// Adds language features that Node.js 20 lacks and the packed program or its libraries use. It is bundled before all
// other code. `lib` in tsconfig.base.json allows only these features and those of Node.js 20.

if (!('withResolvers' in Promise)) {
  Object.defineProperty(Promise, 'withResolvers', {
    value: function withResolvers<T>(this: PromiseConstructor): PromiseWithResolvers<T> {
      let settle: Pick<PromiseWithResolvers<T>, 'resolve' | 'reject'> | undefined;
      const promise = new this<T>((resolve, reject) => {
        settle = { resolve, reject };
      });
      return { promise, ...(settle as Pick<PromiseWithResolvers<T>, 'resolve' | 'reject'>) };
    },
    configurable: true,
    writable: true,
  });
}

if (!('groupBy' in Map)) {
  Object.defineProperty(Map, 'groupBy', {
    value: function groupBy<K, T>(items: Iterable<T>, keyOf: (item: T, index: number) => K): Map<K, T[]> {
      const groups = new Map<K, T[]>();
      let index = 0;
      for (const item of items) {
        const key = keyOf(item, index++);
        const group = groups.get(key);
        if (group) group.push(item);
        else groups.set(key, [item]);
      }
      return groups;
    },
    configurable: true,
    writable: true,
  });
}

if (!Object.hasOwn(Object, 'groupBy')) {
  Object.defineProperty(Object, 'groupBy', {
    value: function groupBy<T>(items: Iterable<T>, keyOf: (item: T, index: number) => PropertyKey): object {
      return Object.setPrototypeOf(Object.fromEntries(Map.groupBy(items, keyOf)), null);
    },
    configurable: true,
    writable: true,
  });
}

export {};
