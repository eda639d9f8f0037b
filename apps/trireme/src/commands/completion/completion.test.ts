import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { createProgram } from '../../program.ts';
import { completionScript } from './completion-script.ts';

const directory = mkdtempSync(join(tmpdir(), 'trireme-completion-'));
afterAll(() => rmSync(directory, { recursive: true }));
mkdirSync(join(directory, 'shop'));
writeFileSync(join(directory, 'shop', 'cluster.json'), '');
writeFileSync(join(directory, 'image.tar'), '');

const has = (program: string): boolean => spawnSync(program, ['--version']).error === undefined;

function run(shell: string, script: string): readonly string[] {
  const env = { ...process.env, TRIREME_HOME: directory, HOME: directory };
  const { stdout, stderr } = spawnSync(shell, ['-c', script], { encoding: 'utf8', cwd: directory, env });
  expect(stderr).toBe('');
  return stdout
    .split('\n')
    .map((line) => line.split('\t')[0] ?? '')
    .filter((line) => line !== '');
}

const cases: readonly (readonly [typed: string, offered: readonly string[]])[] = [
  ['st', ['status', 'store']],
  ['up --mem', ['--members']],
  ['setup --max-p', ['--max-pods']],
  ['up --runtime ', ['containerd', 'simulated']],
  ['--version store sn', ['snapshot']],
  ['store snapshot r', ['restore']],
  ['store serve --wal', ['--wal-dir']],
  ['down --name ', ['shop']],
  ['logs con', ['containerd', 'controllers']],
  ['store snapshot status im', ['image.tar']],
];

it.runIf(has('bash')).each(cases)('bash completes "trireme %s"', (typed, offered) => {
  const script = completionScript('bash', createProgram());
  const words = `trireme ${typed}`.split(' ').map((word) => `'${word}'`);
  const call = `compopt() { :; }\nCOMP_WORDS=(${words.join(' ')}); COMP_CWORD=${words.length - 1}; _trireme; printf '%s\\n' "\${COMPREPLY[@]}"`;
  expect([...run('bash', `${script}\n${call}`)].sort()).toEqual([...offered].sort());
});

it.runIf(has('fish')).each(cases)('fish completes "trireme %s"', (typed, offered) => {
  const script = completionScript('fish', createProgram());
  expect([...run('fish', `${script}\ncomplete -C 'trireme ${typed}'`)].sort()).toEqual([...offered].sort());
});

it.runIf(has('zsh'))('zsh reads the script', () => {
  const script = completionScript('zsh', createProgram());
  expect(run('zsh', `compdef() { echo "$@"; }\n${script}`)).toEqual(['_trireme trireme']);
});
