import type { HttpProbe, ProbeOutcome } from '@trireme/ports';
import { expect, it } from 'vitest';
import { makeContainer, makePod } from '../../testing/pod-fixture.ts';
import { type HookDeps, runHook } from './lifecycle-hook.ts';

async function run(...outcomes: readonly ProbeOutcome[]) {
  const sent: string[] = [];
  const events: string[] = [];
  const http = async ({ scheme, headers }: HttpProbe) =>
    outcomes[sent.push(`${scheme} ${headers.map(({ value }) => value.split('/')[0])}`) - 1];
  const recorder = { event: (_pod: unknown, _type: string, reason: string) => events.push(reason) };
  const httpGet = { port: 80, scheme: 'HTTPS', httpHeaders: [{ name: 'Authorization', value: 'secret' }] } as const;
  const target = { pod: makePod(), containerId: 'c', container: makeContainer('app'), podIp: '10.244.0.5' };
  const deps = { prober: { http }, recorder } as unknown as HookDeps;
  return { problem: await runHook(deps, { httpGet }, target, 1000, new AbortController().signal), sent, events };
}

it('takes any answer to a hook for success, and fails without one', async () => {
  expect((await run({ result: 'failure', output: '404', status: 404 })).problem).toBeUndefined();
  expect((await run({ result: 'failure', output: 'refused' })).problem).toBe('refused');
});

it('asks a server without TLS again, without credentials, and says so', async () => {
  expect(
    await run({ result: 'failure', output: '', lacksTls: true }, { result: 'success', output: '', status: 200 }),
  ).toEqual({
    problem: undefined,
    sent: ['https secret,kube-lifecycle', 'http kube-lifecycle'],
    events: ['LifecycleHTTPFallback'],
  });
});
