import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ProgramOutcome } from '@trireme/cluster/node';
import { bundledProgram, run } from '@trireme/programs';
import { beforeAll, describe, expect, it } from 'vitest';
import { installClients } from './install-clients.ts';

let operator: string;
let trireme: string;

beforeAll(async () => {
  // Beside the installed packages, where its imports are found.
  operator = join((await installClients()).directory, 'tenant-operator.mjs');
  copyFileSync(join(import.meta.dirname, '../programs/tenant-operator.mjs'), operator);
  trireme = bundledProgram();
});

async function simulate(bug: string, flags: string): Promise<ProgramOutcome> {
  const args = `simulate --setup setup.yaml -f tenants.yaml --service-account tenants -o json ${flags}`.split(' ');
  const { code, stdout, stderr } = await run(
    process.execPath,
    [trireme, ...args, '--', process.execPath, operator, bug],
    {
      cwd: join(import.meta.dirname, '../testdata/tenants'),
    },
  );
  expect(stdout, stderr).not.toBe('');
  const outcome: ProgramOutcome = JSON.parse(stdout);
  expect(code).toBe(outcome.failure ? 1 : 0);
  return outcome;
}

// The runs mostly wait.
describe.concurrent('trireme simulate with an operator on the official client', () => {
  it('passes the correct one, and names its unused permissions', async () => {
    const { failure, passed, unusedPermissions, denied } = await simulate('none', '--seeds 3');
    expect(failure).toBeUndefined();
    expect(Object.keys(passed.faults).length).toBeGreaterThan(2);
    expect([unusedPermissions, denied]).toEqual([
      ['Role tenants: update of tenants.example.com', 'Role tenants: delete of jobs.batch'],
      [],
    ]);
  });

  it('finds an object without an owner', async () => {
    const { failure } = await simulate('no-owner', '--settle 3s');
    expect(failure).toMatchObject({ check: 'has-owner', object: expect.stringMatching(/^ConfigMap default\/tenant-/) });
  });

  it('finds a finalizer that is never removed', async () => {
    const { failure } = await simulate('stuck-finalizer', '--settle 3s');
    expect(failure).toMatchObject({
      check: 'deletions-end',
      what: expect.stringContaining('example.com/never-removed'),
    });
  });

  it('finds a hot loop', async () => {
    const { failure } = await simulate('hot-loop', '--quiet 4s');
    expect(failure).toMatchObject({ check: 'no-hot-loop', what: expect.stringContaining('update tenants default/') });
  });

  it('finds a lost update, and shows the two writes', async () => {
    const { failure } = await simulate('lost-update', '--settle 3s');
    expect(failure).toMatchObject({
      check: 'guarded-updates',
      what: expect.stringContaining('undid the write before it'),
    });
    expect(failure?.writes.slice(-2).join('\n')).toMatch(
      /updated ConfigMap.*\n.*the operator updated.*without a resourceVersion/,
    );
  });

  it('finds a second Job with a generated name, and the one fault that causes it', async () => {
    const { failure } = await simulate('generated-name', '--settle 3s');
    expect(failure).toMatchObject({ check: 'same-result', what: expect.stringMatching(/^there are \d of Job/) });
    expect(failure?.faults).toHaveLength(1);
    expect(failure?.writes.filter((line) => line.includes('the operator created Job')).length).toBeGreaterThan(1);
  });

  it('finds a create that fails for ever once its object exists', async () => {
    const { failure } = await simulate('exists-is-fatal', '--settle 3s');
    expect(failure).toMatchObject({
      check: 'retries-end',
      object: expect.stringMatching(/^ConfigMap default\/tenant-/),
    });
    expect(failure?.refusals.join('\n')).toMatch(/create configmaps default\/tenant-.: 409, \d+ times/);
  });
});
