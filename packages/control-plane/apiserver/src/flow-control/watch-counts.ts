import type { RequestInfo } from '../request/request-info.ts';

type Watched = Pick<RequestInfo, 'group' | 'resource' | 'namespace' | 'name'>;

/** Counts open watches, to estimate the work of sending a change to them. */
export class WatchCounts {
  readonly #counts = new Map<string, number>();

  /** Returns a function that ends the watch. Safe to repeat. */
  begin(info: RequestInfo): () => void {
    // Each node watches its own pods, so only one of these watches receives a change.
    if (isOfOneNode(info)) return () => undefined;
    const key = keyOf(info, info.namespace, info.name);
    this.#add(key, 1);
    let hasEnded = false;
    return () => {
      if (!hasEnded) this.#add(key, -1);
      hasEnded = true;
    };
  }

  /** The watches that receive a change of this object: those of its resource, its namespace, and its name. */
  receiving(info: Watched): number {
    const { namespace, name } = info;
    let count = this.#of(keyOf(info, '', ''));
    if (namespace !== '') count += this.#of(keyOf(info, namespace, ''));
    if (name !== '') count += this.#of(keyOf(info, namespace, name));
    return count;
  }

  #of(key: string): number {
    return this.#counts.get(key) ?? 0;
  }

  #add(key: string, difference: number): void {
    const count = this.#of(key) + difference;
    if (count === 0) this.#counts.delete(key);
    else this.#counts.set(key, count);
  }
}

export function isOfOneNode({ resource, fieldSelector }: RequestInfo): boolean {
  return resource === 'pods' && /(^|,)spec\.nodeName==?\w/.test(fieldSelector);
}

function keyOf({ group, resource }: Watched, namespace: string, name: string): string {
  return `${group}/${resource}/${namespace}/${name}`;
}
