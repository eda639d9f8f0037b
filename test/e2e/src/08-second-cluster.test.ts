import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually, freePorts, type Running, waitLimit } from '@trireme/programs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { clusterName, startTrireme, trireme } from './run.ts';

describe.skipIf(process.env.E2E_SKIP)('two clusters on one machine', () => {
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
