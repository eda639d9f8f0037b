import { existsSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { eventually, run, waitLimit } from '@trireme/programs';
import { describe, expect, it } from 'vitest';
import { status } from './cluster-state.ts';
import { applyHello, clusterName, getJson, kubectl, mustKubectl, trireme } from './run.ts';
import { showLogs } from './show-logs.ts';

const helloReady = async (): Promise<true | undefined> => {
  const { status } = await getJson<{ status: { readyReplicas?: number } }>('deployment', 'hello');
  return status.readyReplicas === 3 ? true : undefined;
};

describe.skipIf(process.env.E2E_SKIP)('the life of a cluster', () => {
  it('up is safe to repeat', async () => {
    const again = await trireme(['up', '--name', clusterName, waitLimit]);
    expect(again).toMatchObject({ code: 0 });
    expect(again.stderr).toContain('they were running');
    const other = await trireme(['up', '--name', clusterName, '--members', '5']);
    expect(other.code).toBe(1);
    expect(other.stderr).toContain('--members 5 (it has 3)');
  });

  it('after kill -9 of everything, up brings back the same cluster with its data', async () => {
    await applyHello();
    await mustKubectl(['create', 'configmap', 'kept', '--from-literal=word=still here']);
    const pids = (await status()).processes.flatMap((process) => (process.pid ? [process.pid] : []));
    expect(pids.length).toBeGreaterThanOrEqual(12);
    // The keeper first, since it would restart the others.
    for (const pid of pids) process.kill(pid, 'SIGKILL');
    expect((await kubectl(['get', 'nodes', '--request-timeout=2s'])).code).not.toBe(0);
    const up = await trireme(['up', '--name', clusterName, waitLimit]);
    expect(up.code, up.stderr).toBe(0);
    expect((await getJson<{ data: object }>('configmap', 'kept')).data).toEqual({ word: 'still here' });
    await eventually('the pods are ready again', helloReady);
  });

  it('the first member loses its directory and joins its old cluster instead of creating a new one', async ({
    onTestFailed,
  }) => {
    onTestFailed(showLogs);
    const directory = join(dirname(process.env.E2E_KUBECONFIG ?? ''), 'members', '1');
    const { processes } = await status();
    const pid = processes.find((process) => process.name === 'server-1')?.pid ?? 0;
    process.kill(pid, 'SIGKILL');
    rmSync(directory, { recursive: true });
    await eventually('all members are ready again', async () => {
      const { members } = await status();
      return existsSync(directory) && members.every(({ state }) => state === 'ready') ? true : undefined;
    });
    expect((await getJson<{ data: object }>('configmap', 'kept')).data).toEqual({ word: 'still here' });
  });

  it('down stops pods in order and ends every process, and up brings pods and data back', async () => {
    const script = 'echo start >> /d/log; cat /d/log; trap "echo saved >> /d/log; exit 0" TERM; sleep 3600 & wait';
    const saver = {
      name: 'saver',
      image: 'trireme.local/busybox',
      command: ['sh', '-c', script],
      volumeMounts: [{ name: 'd', mountPath: '/d' }],
      lifecycle: { preStop: { exec: { command: ['sh', '-c', 'echo prestop >> /d/log'] } } },
    };
    const spec = { restartPolicy: 'Never', containers: [saver], volumes: [{ name: 'd', emptyDir: {} }] };
    await mustKubectl(['run', 'saver', `--image=${saver.image}`, `--overrides=${JSON.stringify({ spec })}`]);
    const printed = (text: string) => async () => ((await mustKubectl(['logs', 'saver'])) === text ? true : undefined);
    await eventually('the pod runs', printed('start\n'));
    // Other tests leave pods that ignore SIGTERM.
    const down = await trireme(['down', '--name', clusterName, '--grace-period=4s']);
    expect(down.code, down.stderr).toBe(0);
    expect(down.stderr).not.toContain('default/saver');
    expect((await status()).processes.filter((process) => process.state === 'running')).toEqual([]);
    const namespaces = await run('ip', ['netns', 'list']);
    expect(namespaces.stdout).not.toContain(`trireme-${clusterName}-`);
    const up = await trireme(['up', '--name', clusterName, waitLimit]);
    expect(up.code, up.stderr).toBe(0);
    expect((await getJson<{ data: object }>('configmap', 'kept')).data).toEqual({ word: 'still here' });
    // Pods did not run meanwhile, and their status in the API may be outdated, so request a page.
    const fetchPage = ['exec', 'deployment/hello', '--', 'timeout', '5', 'wget', '-q', '-O', '-', 'http://hello/'];
    expect(await eventually('a page from a pod', () => mustKubectl(fetchPage))).toMatch(/^Hello from hello-/);
    await eventually('the pods are ready again', helloReady);
    await eventually('the pod runs again', printed('start\nprestop\nsaved\nstart\n'));
  });
});
