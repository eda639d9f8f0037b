import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { simulationFlags } from '../run/run-seeds.ts';
import { controlPlaneBugs } from './planted-bugs.ts';
import { simulate } from './simulate.ts';

async function command(signal: AbortSignal, ...args: readonly string[]): Promise<string> {
  const line = [...simulationFlags['control-plane'], join(import.meta.dirname, '../cli.ts'), 'control-plane', ...args];
  const run = promisify(execFile)(process.execPath, line, { signal, maxBuffer: 64 << 20 });
  const { stdout, stderr } = await run.catch((failed: Awaited<typeof run>) => failed);
  return stdout + stderr;
}

describe('the simulation of the control plane', () => {
  it('finds a planted bug with each checker', async ({ signal }) => {
    const output = await command(signal, '--calibrate', '--aimed', '--seeds', '100');
    console.log(output);
    expect(output).not.toContain('NOT FOUND');
    for (const { checker } of controlPlaneBugs) expect(output).toMatch(new RegExp(`: \\d+ seeds, ${checker}$`, 'm'));
  });

  it('replays a seed in another process, event by event', async ({ signal }) => {
    const other = await simulate(3);
    const lines: string[] = [];
    const { digest } = await simulate(4, { trace: (line) => lines.push(line) });
    const replay = await command(signal, '--seed', '4', '--trace');
    expect(lines.length).toBeGreaterThan(200);
    expect(replay).toContain(lines.join('\n'));
    expect(replay).toContain(`digest ${digest}`);
    expect(other.digest).not.toBe(digest);
  });
});
