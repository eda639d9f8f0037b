import { execFile } from 'node:child_process';
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { History } from './record-history.ts';

/** Go records the module's version in each binary. */
export function versionOf(program: string): string {
  const found = /\tgo\.etcd\.io\/etcd\/tests\/v3\t(v\S+)/.exec(readFileSync(program, 'latin1'));
  return found?.[1] ?? 'of unknown version';
}

/** Returns why the checker did not accept a history, or undefined if it did. */
export async function check(program: string, directory: string, history: History): Promise<string | undefined> {
  writeReport(join(directory, 'testdata/history'), history);
  // The checker reads each report in ../testdata.
  const cwd = join(directory, 'validate');
  mkdirSync(cwd, { recursive: true });
  const { failed, output } = await new Promise<{ failed: boolean; output: string }>((resolve) => {
    const args = ['-test.run=^TestDataReports$', '-test.v', '-test.timeout=15m'];
    execFile(program, args, { cwd, maxBuffer: 1 << 28 }, (error, stdout, stderr) =>
      resolve({ failed: error !== null, output: `${stdout}${stderr}${error?.message ?? ''}` }),
    );
  });
  writeFileSync(join(directory, 'checker.log'), output);
  return refusalIn(output, failed);
}

const checks = ['Linearization', 'Watch validation', 'Serializable validation'];

/** The checker also exits with 0 if it finds no report or no requests, so each check must report its success. */
export function refusalIn(output: string, failed: boolean): string | undefined {
  const reason = /validate_test\.go:\d+: (.*)/.exec(output)?.[1];
  if (failed) return reason ?? `the checker failed: ${output.trim().split('\n').at(-1)}`;
  const missing = checks.filter((name) => !output.includes(`${name} success`));
  return missing.length > 0 ? `the checker did not run: ${missing.join(', ')}` : undefined;
}

function writeReport(directory: string, { clients, walFile }: History): void {
  const lines = (rows: readonly object[]): string => rows.map((row) => `${JSON.stringify(row)}\n`).join('');
  for (const [i, { operations, watches }] of clients.entries()) {
    const client = join(directory, `client-${i + 1}`);
    mkdirSync(client, { recursive: true });
    writeFileSync(join(client, 'operations.json'), lines(operations));
    writeFileSync(join(client, 'watch.json'), lines(watches));
  }
  const wal = join(directory, 'server-all/member/wal');
  mkdirSync(wal, { recursive: true });
  copyFileSync(walFile, join(wal, '0000000000000000-0000000000000000.wal'));
}
