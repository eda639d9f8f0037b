import { formatDuration, formatTable } from '@trireme/adapter-terminal';
import { mebibyte } from '@trireme/base';
import type { Usage, UsageSeries } from '@trireme/telemetry';
import { meanOf, peakOf, type Suggestion, sparkline } from '@trireme/telemetry/client';
import type { PodChoiceOptions } from '../options/index.ts';

export interface TopOptions extends PodChoiceOptions {
  readonly allNamespaces?: boolean;
  readonly containers?: boolean;
  readonly sortBy: 'name' | 'cpu' | 'memory';
  readonly output: 'text' | 'json';
}

type Column = readonly [title: string, cell: (series: UsageSeries) => string];

const sparkWidth = 15;

const known = (value: number | undefined, format: (value: number) => string): string =>
  value === undefined ? '-' : format(value);
const cores = (value: number | undefined): string =>
  known(value, (each) => (each > 0 && each < 0.0005 ? '<1m' : `${Math.round(each * 1000)}m`));

/** In the units of Kubernetes: 512Ki, 1.5Mi, 200Mi. */
function bytes(value: number | undefined): string {
  return known(value, (each) => {
    const unit = Math.max(0, Math.min(4, Math.floor(Math.log2(each) / 10)));
    const scaled = each / 1024 ** unit;
    return `${unit > 1 && scaled < 100 ? Number(scaled.toFixed(1)) : Math.round(scaled)}${['', 'Ki', 'Mi', 'Gi', 'Ti'][unit]}`;
  });
}

const rate = (value: number | undefined): string => known(value, (each) => `${bytes(each)}B/s`);

const present: readonly Column[] = [
  ['CPU', ({ cpu }) => cores(meanOf(cpu))],
  ['MEMORY', ({ memory }) => bytes(meanOf(memory))],
];

const past: readonly Column[] = [
  ['CPU', ({ cpu }) => sparkline(cpu, sparkWidth, 0.02)],
  ['MEAN', ({ cpu }) => cores(meanOf(cpu))],
  ['PEAK', ({ cpuPeak }) => cores(peakOf(cpuPeak))],
  ['MEMORY', ({ memory }) => sparkline(memory, sparkWidth, 16 * mebibyte)],
  ['MEAN', ({ memory }) => bytes(meanOf(memory))],
  ['PEAK', ({ memoryPeak }) => bytes(peakOf(memoryPeak))],
  ['IN', ({ networkReceived }) => rate(meanOf(networkReceived))],
  ['OUT', ({ networkSent }) => rate(meanOf(networkSent))],
  ['DISK', ({ disk }) => bytes(peakOf(disk))],
  ['RESTARTS', ({ restarts }) => String(restarts.reduce((sum, count) => (sum ?? 0) + (count ?? 0), 0))],
];

export function formatUsage(
  { series, stepSeconds }: Usage,
  options: Pick<TopOptions, 'allNamespaces' | 'containers' | 'sortBy'>,
): string {
  const { allNamespaces, containers, sortBy } = options;
  // A step without a sample yet does not mean that the pod has ended.
  const hasEnded = ({ pod, container, restarts }: UsageSeries): boolean =>
    stepSeconds > 0 && pod !== '' && container === '' && restarts.slice(-2).every((count) => count === null);
  const columns: readonly Column[] = [
    ...(allNamespaces && series[0]?.pod ? [['NAMESPACE', ({ namespace }) => namespace] satisfies Column] : []),
    ['NAME', (each) => `${each.pod || each.node}${hasEnded(each) ? ' (ended)' : ''}`],
    ...(containers ? [['CONTAINER', ({ container }) => container] satisfies Column] : []),
    ...(stepSeconds === 0 ? present : past.filter(([title]) => !containers || !['IN', 'OUT'].includes(title))),
  ];
  const nameOf = ({ namespace, pod, container, node }: UsageSeries): string =>
    [namespace, pod, container, node].join(' ');
  const amountOf = (each: UsageSeries): number => (sortBy === 'name' ? 0 : (meanOf(each[sortBy]) ?? 0));
  const sorted = series.toSorted(
    (a, b) => amountOf(b) - amountOf(a) || nameOf(a).localeCompare(nameOf(b), 'en', { numeric: true }),
  );
  return formatTable(
    columns.map(([title]) => title),
    sorted.map((each) => columns.map(([, cell]) => cell(each))),
  );
}

export function formatSuggestions(suggestions: readonly Suggestion[]): string {
  const rows = suggestions.map(({ container, requests, suggested, pods, seconds }) => [
    container,
    `${requests.cpu === undefined ? 'none' : cores(requests.cpu)} → ${cores(suggested.cpu)}`,
    `${requests.memory === undefined ? 'none' : bytes(requests.memory)} → ${suggested.memory / mebibyte}Mi`,
    `${formatDuration(seconds * 1000)} of ${pods} ${pods === 1 ? 'pod' : 'pods'}`,
  ]);
  const warnings = suggestions.flatMap(({ container, limited }) =>
    limited.map((name) => `${container} has come close to its ${name} limit, so it may need more than it could use.`),
  );
  const isShort = suggestions.some(({ seconds }) => seconds < 23 * 3600);
  return [
    'Suggested requests (CPU: 90th percentile, memory: peak; both plus 15 %):',
    formatTable(['CONTAINER', 'CPU', 'MEMORY', 'FROM'], rows),
    ...warnings,
    ...(isShort ? ['Less than a day of data can miss daily peaks; --since 7d uses all there is.'] : []),
  ].join('\n');
}
