import type { Verdict } from './rule.ts';

export interface CheckResult {
  readonly id: string;
  readonly title: string;
  readonly verdict: Verdict;
}

const sections: readonly (readonly [prefix: string, title: string])[] = [
  ['1.1.', 'Files of the control plane'],
  ['1.2.', 'API server'],
  ['1.3.', 'Controllers'],
  ['1.4.', 'Scheduler'],
  ['2.', 'Store'],
  ['3.', 'Users and logs'],
  ['4.1.', 'Files of nodes'],
  ['4.2.', 'Kubelet'],
  ['4.3.', 'Service proxy'],
  ['5.1.', 'Rights'],
  ['5.2.', 'Pods'],
  ['5.3.', 'Network'],
  ['5.4.', 'Secrets'],
  ['5.5.', 'Images'],
  ['5.6.', 'Workloads'],
];

const marks: Readonly<Partial<Record<Verdict['result'], string>>> = { pass: 'pass', fail: 'FAIL', decide: '?' };

/** The results that are listed by their reasons. */
const headings = [
  ['not measured', 'Not measured'],
  ['by design', 'By design, and not tested here'],
  ['repeated', 'Counted under another number'],
  ['not applicable', 'Not applicable'],
] as const;

/** First the checks with a result, then those that need a decision by the user, then the numbers. */
export function renderReport(results: readonly CheckResult[]): string {
  const having = (...wanted: readonly Verdict['result'][]): readonly CheckResult[] =>
    results.filter(({ verdict }) => wanted.includes(verdict.result));
  const judged = having('pass', 'fail');
  const open = having('decide');
  return [
    ...sections.flatMap(([prefix, title]) => {
      const lines = judged.filter(({ id }) => id.startsWith(prefix)).flatMap(linesOf);
      return lines.length > 0 ? [title, ...lines, ''] : [];
    }),
    ...(open.length > 0 ? ['For you to decide', ...open.flatMap(linesOf), ''] : []),
    ...headings.flatMap(([result, heading]) =>
      having(result).length > 0 ? [heading, ...reasonsOf(having(result)), ''] : [],
    ),
    summaryOf(results),
    '',
  ].join('\n');
}

function linesOf({ id, title, verdict }: CheckResult): readonly string[] {
  const { result } = verdict;
  // The names of subjects can have control characters, which could hide a line on a terminal.
  const found = verdict.found.replaceAll(/\p{Cc}/gu, ' ');
  const line = `  ${(marks[result] ?? '').padEnd(4)}  ${id.padEnd(6)}  ${title}${result === 'pass' ? ` (${found})` : `: ${found}`}`;
  return 'remedy' in verdict ? [line, `${' '.repeat(16)}→ ${verdict.remedy}`] : [line];
}

/** One line for each reason, with the numbers of its checks. */
function reasonsOf(results: readonly CheckResult[]): readonly string[] {
  const reasons = Map.groupBy(results, ({ verdict }) => verdict.found);
  return [...reasons].map(([reason, checks]) => `        ${checks.map(({ id }) => id).join(', ')}: ${reason}`);
}

export function countResults(results: readonly CheckResult[]): Readonly<Record<Verdict['result'], number>> {
  const count = (wanted: Verdict['result']): number =>
    results.filter(({ verdict }) => verdict.result === wanted).length;
  return {
    pass: count('pass'),
    fail: count('fail'),
    decide: count('decide'),
    'not applicable': count('not applicable'),
    'by design': count('by design'),
    'not measured': count('not measured'),
    repeated: count('repeated'),
  };
}

function summaryOf(results: readonly CheckResult[]): string {
  const totals = countResults(results);
  const others = headings.map(([result]) => `${totals[result]} ${result}`).join(', ');
  return `CIS Kubernetes Benchmark 1.11: ${totals.pass} passed, ${totals.fail} failed, ${totals.decide} for you to decide, ${others}`;
}
