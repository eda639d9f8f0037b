/** Adds up equal series of several results of `Metrics.text`. The series must have finite values and no timestamps. */
export function sumMetrics(texts: readonly string[]): string {
  const families = new Map<string, Map<string, number>>();
  for (const family of texts
    .join('')
    .split(/^(?=# HELP )/m)
    .filter(Boolean)) {
    const [help, type, ...lines] = family.trimEnd().split('\n');
    const head = `${help}\n${type}\n`;
    const sums = families.get(head) ?? new Map<string, number>();
    families.set(head, sums);
    for (const line of lines) {
      const series = line.slice(0, line.lastIndexOf(' '));
      sums.set(series, (sums.get(series) ?? 0) + Number(line.slice(series.length)));
    }
  }
  return [...families]
    .map(([head, sums]) => head + [...sums].map(([series, sum]) => `${series} ${sum}\n`).join(''))
    .join('');
}
