import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bundledProgram, run } from '@trireme/programs';
import { expect, it, onTestFinished } from 'vitest';

// The first run downloads and compiles the clients.
const timeoutMs = 1_200_000;

/** Copies an example, so that its build leaves nothing in the checkout. Returns a function that runs a command there. */
function inExample(language: string) {
  const cwd = mkdtempSync(join(tmpdir(), `example-${language}-`));
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
  cpSync(join(import.meta.dirname, '../../../examples/test-cluster', language), cwd, { recursive: true });
  return async (line: string): Promise<string> => {
    const [first = '', ...args] = line.split(' ');
    const [program = '', ...before] = first === 'trireme' ? [process.execPath, bundledProgram()] : [first];
    const { code, stdout, stderr } = await run(program, [...before, ...args], { cwd, timeoutMs });
    expect(code, `${line}\n${stdout}${stderr}`).toBe(0);
    return stdout;
  };
}

it('go: client-go crashes a pod and meets conflicts', { timeout: timeoutMs }, async () => {
  const printed = await inExample('go')('trireme test-cluster -- go test -count=1 -v .');
  expect(printed.match(/^--- PASS/gm)).toHaveLength(2);
});

it('python: an operator on kopf passes pytest and simulate', { timeout: timeoutMs }, async () => {
  const sh = inExample('python');
  await sh('python3 -m venv venv');
  await sh('venv/bin/pip install --no-compile -r requirements.txt');
  expect(await sh('trireme test-cluster -f definition.yaml -- venv/bin/pytest')).toContain('1 passed');
  const operator = 'venv/bin/kopf run --standalone -A handlers.py';
  const printed = await sh(`trireme simulate --setup definition.yaml -f greeting.yaml --seeds 5 -- ${operator}`);
  expect(printed).toMatch(/^Passed 5 runs\. Faults: \d/);
});

it('java: fabric8 kills a node and loses a watch', { timeout: timeoutMs }, async () => {
  const printed = await inExample('java')('trireme test-cluster -- mvn --batch-mode test');
  expect(printed).toContain('Tests run: 2, Failures: 0, Errors: 0, Skipped: 0');
});
