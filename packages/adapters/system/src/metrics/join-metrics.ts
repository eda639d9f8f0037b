/** Joins the metrics of several processes. Prometheus' format wants all series of a name together, under one heading. */
export function joinMetrics(texts: readonly string[]): string {
  const byName = new Map<string, string>();
  for (const family of texts.flatMap((text) => text.split(/^(?=# HELP )/m))) {
    const [heading = '', name = ''] = /^# HELP (\S+) .*\n# TYPE .*\n/.exec(family) ?? [];
    const before = byName.get(name);
    byName.set(name, before === undefined ? family : before + family.slice(heading.length));
  }
  return [...byName.values()].join('');
}
