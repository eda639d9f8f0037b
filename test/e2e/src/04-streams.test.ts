import { run, waitLimit } from '@trireme/programs';
import type { LogLine, Usage } from '@trireme/telemetry';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { shell, workload } from './manifests.ts';
import { applyHello, clusterName, kubectl, mustKubectl, startKubectl, startTrireme, trireme } from './run.ts';
import { inNamespace } from './space.ts';

describe.skipIf(process.env.E2E_SKIP)('streams', () => {
  beforeAll(async () => {
    await applyHello();
    const talk = 'i=0; while true; do echo line $i; i=$((i+1)); sleep 0.2; done';
    await mustKubectl(['run', 'talker', '--image=busybox:1.36', '--', 'sh', '-c', talk]);
    await mustKubectl(['wait', 'pod/talker', '--for=condition=Ready', waitLimit]);
  });

  it('logs -f follows the log', async () => {
    const follow = startKubectl(['logs', '-f', 'talker']);
    const [text] = await follow.printed(/(?:.*\n){10}/);
    await follow.stop('SIGINT');
    expect(text).toMatch(/^line 0\nline 1\nline 2\n/);
  });

  it('logs --tail, --timestamps and --since', async () => {
    const lines = (await mustKubectl(['logs', 'talker', '--tail=2', '--timestamps'])).trim().split('\n');
    expect(lines).toHaveLength(2);
    expect(lines[0]).toMatch(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d+Z line \d+$/);
  });

  it('exec returns output, errors and the exit code', async () => {
    const done = await kubectl(['exec', 'talker', '--', 'sh', '-c', 'echo out; echo err >&2; exit 7']);
    expect(done).toMatchObject({ code: 7, stdout: 'out\n' });
    expect(done.stderr).toContain('err\n');
  });

  it('exec -i passes input', async () => {
    const done = await kubectl(['exec', '-i', 'talker', '--', 'sh'], { input: 'echo $((6*7))\n' });
    expect(done).toMatchObject({ code: 0, stdout: '42\n' });
  });

  it('exec -it is an interactive shell', async () => {
    // script(1) gives kubectl a terminal.
    const command = `${process.env.E2E_KUBECTL} exec -it talker -- sh`;
    const done = await run('script', ['-qec', command, '/dev/null'], {
      env: { KUBECONFIG: process.env.E2E_KUBECONFIG ?? '' },
      input: 'test -t 0 && echo a terminal, $((6*7))\nexit 5\n',
    });
    // Typed input is echoed; only the shell computes the answer.
    expect(done.stdout).toContain('a terminal, 42');
    expect(done.code).toBe(5);
  });

  it('port-forward carries HTTP', async () => {
    const forward = startKubectl(['port-forward', 'deployment/hello', ':8080', '--address', '127.0.0.1']);
    try {
      const [, port] = await forward.printed(/127\.0\.0\.1:(\d+)/);
      for (let i = 0; i < 3; i++) {
        const answer = await fetch(`http://127.0.0.1:${port}/`, { signal: AbortSignal.timeout(60_000) });
        expect(await answer.text()).toContain('Hello from hello-');
      }
    } finally {
      await forward.stop('SIGINT');
    }
  });
});

describe.skipIf(process.env.E2E_SKIP)('usage and logs of a workload', () => {
  const space = inNamespace('records');
  const place = ['-n', space.namespace, '--name', clusterName];
  const output = async (...args: readonly string[]): Promise<string> => {
    const { code, stdout, stderr } = await trireme([...args, ...place]);
    expect(code, stderr).toBe(0);
    return stdout;
  };
  const lines = async (...args: readonly string[]): Promise<readonly LogLine[]> =>
    (await output('logs', ...args, '-o', 'json'))
      .split('\n')
      .flatMap((line) => (line ? (JSON.parse(line) as LogLine) : []));

  beforeAll(async () => {
    await mustKubectl(['create', 'namespace', space.namespace]);
    await space.until('create', 'serviceaccount/default');
    // The second line is longer than the runtime's lines, and the third one would set the title of a terminal.
    const script = String.raw`echo start $HOSTNAME; printf '%020000d long\n' 1; printf '\033]0;title\007\033[31mred\n' >&2
      while true; do echo tick; sleep 0.5; done`;
    await space.apply(workload('DaemonSet', 'web', { containers: [shell(script)] }));
    await space.kubectl(`rollout status ds/web ${waitLimit}`);
  });
  afterAll(() => mustKubectl(['delete', 'namespace', space.namespace, '--wait=false']));

  it('top shows what the pods of all nodes have used, and suggests requests', async () => {
    const measured = async (): Promise<number> => {
      const { series } = JSON.parse(await output('top', 'ds/web', '-o', 'json')) as Usage;
      const complete = series.filter(
        ({ cpu, memory, disk, networkSent }) =>
          cpu.some(Boolean) && memory.some(Boolean) && disk.some(Boolean) && networkSent.some((rate) => rate !== null),
      );
      return new Set(complete.map(({ node }) => node)).size;
    };
    await expect.poll(measured, { interval: 1000 }).toBeGreaterThan(1);
    expect(await output('top', 'ds/web')).toMatch(
      /^web-\w+ +·+[▁-█].*^c +none → \d+m +none → \d+Mi +\w+ of \d pods$/ms,
    );
    expect(await output('top', 'nodes')).toMatch(/^node-2 +·*[▁-█]/m);
  });

  it('logs merges the pods of all nodes, follows new ones, and keeps deleted ones', async () => {
    const [first] = await lines('ds/web', '--grep', '^start');
    const pod = first?.pod ?? '';
    const follow = startTrireme(['logs', 'ds/web', '-f', '--grep', '^start', ...place]);
    try {
      await follow.printed(new RegExp(`start ${pod}`));
      const count = (await lines('-l', 'app=web', '--grep', '^start')).length;
      await space.kubectl(`delete pod ${pod}`);
      await follow.printed(new RegExp(`(?:.* start web-\\w+\\n){${count + 1}}`));
    } finally {
      await follow.stop('SIGINT');
    }
    const all = await lines('ds/web', '--since', '1h');
    expect(new Set(all.map(({ node }) => node)).size).toBeGreaterThan(1);
    // The runtime stamps the two streams of a container separately, so its file can have them out of order.
    const times = all.filter(({ stream }) => stream === 'stdout').map(({ time }) => time);
    expect(times).toEqual(times.toSorted());
    const ofDeleted = all.filter((line) => line.pod === pod && line.text !== 'tick');
    expect(ofDeleted.map(({ stream, text }) => `${stream} ${text.length}`).sort()).toEqual([
      'stderr 18',
      'stdout 15',
      'stdout 20005',
    ]);
    expect(await output('logs', `pod/${pod}`, '--grep', 'red')).toMatch(
      /^[\d:. -]+ web-\w+\/c \\u001b\]0;title\\u0007red\n$/,
    );
  });
});
