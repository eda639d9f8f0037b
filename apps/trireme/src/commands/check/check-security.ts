import { createSystemWorld } from '@trireme/adapter-system';
import { withCommandName } from '@trireme/adapter-terminal';
import { countResults, gatherFacts, renderReport, rules } from '@trireme/security-check';
import type { CheckClusterOptions } from './command-options.ts';

/** Prints the result of every check. Exits with 1 if one fails. */
export async function checkSecurity(options: CheckClusterOptions): Promise<void> {
  const facts = await gatherFacts(createSystemWorld(), options.target());
  const results = rules.map((rule) => ({ id: rule.id, title: rule.title, verdict: rule.judge(facts) }));
  const totals = countResults(results);
  const checks = results.map(({ verdict, ...check }) => ({ ...check, ...verdict }));
  process.stdout.write(
    options.json
      ? `${JSON.stringify({ benchmark: 'CIS Kubernetes Benchmark 1.11', totals, checks }, null, 2)}\n`
      : withCommandName(renderReport(results)),
  );
  if (totals.fail > 0) process.exitCode = 1;
}
