import type { Lookup } from '@trireme/telemetry';

/** The queries of one lookup are at most this far apart. */
const lookupMs = 5000;

/**
 * A resolver tries a name with each search domain, so most failed queries belong to a lookup that succeeds. Returns the names for
 * which all queries have failed, the latest first. `firstDomain`: 'shop.svc.cluster.local'.
 */
export function failedLookups(queries: readonly Lookup[], firstDomain: string): readonly Lookup[] {
  const isFor = (query: Lookup, name: string): boolean => `${query.name}.`.startsWith(`${name}.`);
  const written = queries
    .flatMap(({ name }) => (name.endsWith(`.${firstDomain}`) ? name.slice(0, -firstDomain.length - 1) : []))
    .sort((a, b) => b.length - a.length);
  const failed = queries.filter(({ code }) => code !== 'NOERROR').sort((a, b) => b.lastMs - a.lastMs);
  const byName = Map.groupBy(failed, (query) => written.find((name) => isFor(query, name)) ?? query.name);
  return [...byName].flatMap(([name, all]) => {
    // The answer for the name itself says most, unless only the cluster can know the name.
    const own = all.find((each) => each.name === (name.includes('.') ? name : `${name}.${firstDomain}`)) ?? all[0];
    if (!own) return [];
    // If the first query of a lookup is forgotten already, `name` still has a search domain.
    const hasSucceeded = (each: Lookup): boolean =>
      each.code === 'NOERROR' && each.lastMs > own.lastMs - lookupMs && (isFor(each, name) || isFor(own, each.name));
    return queries.some(hasSucceeded) ? [] : { ...own, name, isBare: !written.includes(name) };
  });
}
