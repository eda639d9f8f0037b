import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { eventually, freePorts, type Running, run, waitLimit } from '@trireme/programs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { status } from './cluster-state.ts';
import { applyHello, clusterName, getJson, kubectl, mustKubectl, startTrireme, trireme } from './run.ts';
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

  it('a second, simulated cluster runs beside it, and a member and a node join it by hand', async () => {
    const name = `${clusterName}-second`;
    const [apiPort, peerPort] = await freePorts(2);
    const directory = mkdtempSync(join(tmpdir(), 'trireme-join-'));
    const started: Running[] = [];
    onTestFinished(async () => {
      // SIGTERM, not SIGKILL: the server then also ends the processes that it supervises.
      for (const process of started) await process.stop();
      await trireme(['down', '--purge', '--name', name]);
      rmSync(directory, { recursive: true, force: true });
    });
    const up = await trireme(['up', '--name', name, '--members', '1', '--nodes', '1', '--runtime', 'simulated']);
    expect(up.code, up.stderr).toBe(0);
    expect(up.stderr).toContain('nothing really runs');
    const second = async (...args: readonly string[]): Promise<string> => {
      const done = await trireme(['kubectl', '--name', name, ...args]);
      if (done.code !== 0) throw new Error(done.stderr);
      return done.stdout;
    };
    await second('create', 'deployment', 'web', '--image=nginx', '--replicas=2');
    await second('rollout', 'status', 'deployment/web', waitLimit);
    expect(await second('get', 'pods', '-o', 'wide')).toMatch(/web-\w+-\w+\s+1\/1\s+Running/);

    const lines = (await trireme(['token', '--name', name])).stdout.trim().split('\n');
    expect(lines).toHaveLength(2);
    const [serverLine = '', agentLine = ''] = lines;
    const words = (line: string): string[] => {
      const [, token = '', command = ''] = /^echo (\S+) \| \.\/trireme (.+) --token-file -$/.exec(line) ?? [];
      return [...command.split(' '), '--token', token];
    };
    const peers = [
      ...['--listen', `127.0.0.1:${apiPort}`, '--peer-listen', `127.0.0.1:${peerPort}`],
      ...['--advertise-address', '127.0.0.1'],
    ];
    started.push(
      startTrireme([...words(serverLine), '--name', 'by-hand', '--data-dir', join(directory, 'server'), ...peers]),
    );
    const node = [
      '--node-name',
      'hand-made',
      '--node-ip',
      '127.0.0.1',
      '--kubelet-port',
      '0',
      '--runtime',
      'simulated',
    ];
    started.push(startTrireme([...words(agentLine), '--data-dir', join(directory, 'agent'), ...node]));
    await eventually('the node is Ready', async () =>
      (await second('get', 'nodes')).match(/hand-made\s+Ready/) ? true : undefined,
    );
    // The new member serves the same objects, from its own copy.
    const answer = await eventually('the member serves', async () => {
      const done = await trireme([
        'kubectl',
        '--name',
        name,
        '--server',
        `https://127.0.0.1:${apiPort}`,
        'get',
        'deployment',
        'web',
      ]);
      return done.code === 0 ? done.stdout : undefined;
    });
    expect(answer).toContain('web');

    // New CAs for both members and both nodes, while they run.
    const certificate = async (...args: readonly string[]): Promise<string> => {
      const done = await trireme(['certificate', ...args, '--name', name]);
      if (done.code !== 0) throw new Error(done.stderr);
      return done.stdout;
    };
    const caBundle = await second('get', 'configmap', 'kube-root-ca.crt', '-o', 'jsonpath={.data}');
    await certificate('rotate-ca', '--overlap', '0s');
    await eventually('the rotation is finished', async () =>
      (await certificate('status')).includes('No rotation is under way') ? true : undefined,
    );
    // The CA of the API and that of the kubelets, without the former ones.
    await eventually('pods get the new CA', async () => {
      const now = await second('get', 'configmap', 'kube-root-ca.crt', '-o', 'jsonpath={.data}');
      return now !== caBundle && now.split('BEGIN').length === 3 ? true : undefined;
    });
    expect((await second('get', 'nodes')).match(/ Ready /g)).toHaveLength(2);
  });
});
