import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { runKubectlPlugins } from './run-kubectl-plugins.ts';

it("passes the arguments and kubectl's kubeconfig to the program, and touches no file of others", () => {
  const root = mkdtempSync(join(tmpdir(), "plugin's-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  writeFileSync(join(root, 'trireme'), '#!/bin/sh\nprintf "%s|" "$KUBECONFIG" "$@"\n', { mode: 0o755 });
  vi.stubEnv('TRIREME_ROOT', root);
  vi.stubEnv('TRIREME_COMMAND', '');
  vi.spyOn(console, 'log').mockImplementation(() => undefined);
  const dir = join(root, 'bin');
  runKubectlPlugins({ dir });
  const run = (env: NodeJS.ProcessEnv) =>
    execFileSync(join(dir, 'kubectl-what_if'), ['-f', 'a b'], { env, encoding: 'utf8' });
  expect(run({ HOME: '/home/ann' })).toBe('/home/ann/.kube/config|what-if|-f|a b|');
  expect(run({ KUBECONFIG: '/own' })).toBe('/own|what-if|-f|a b|');

  runKubectlPlugins({ dir, remove: true });
  writeFileSync(join(dir, 'kubectl-blame'), 'another plugin');
  expect(() => runKubectlPlugins({ dir })).toThrow('belongs to another program');
  expect(readdirSync(dir)).toEqual(['kubectl-blame']);
});
