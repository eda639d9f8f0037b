import { existsSync } from 'node:fs';
import { eventually, waitLimit } from '@trireme/programs';
import type { ContainerStatus, Pod } from '@trireme/schema/types/core/v1';
import { describe, expect, it } from 'vitest';
import { getJson, kubectl, mustKubectl } from './run.ts';

const image = 'busybox:1.36';

const create = (name: string, spec: object): Promise<string> =>
  mustKubectl(['create', '-f', '-'], {
    input: JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec }),
  });

const shell = (name: string, script: string): object => ({ name, image, command: ['sh', '-c', script] });

const statusOf = async (name: string): Promise<ContainerStatus | undefined> =>
  (await getJson<Pod>('pod', name)).status?.containerStatuses?.[0];

const ready = (name: string): Promise<string> =>
  mustKubectl(['wait', `pod/${name}`, '--for=condition=Ready', waitLimit]);

describe.skipIf(process.env.E2E_SKIP).concurrent('pods in real containers', () => {
  it('run init containers one after the other, and share a volume', async () => {
    const volumeMounts = [{ name: 'shared', mountPath: '/shared' }];
    await create('prepared', {
      restartPolicy: 'Never',
      volumes: [{ name: 'shared', emptyDir: { medium: 'Memory', sizeLimit: '1Mi' } }],
      initContainers: [
        { ...shell('first', 'sleep 0.3; echo first >> /shared/order'), volumeMounts },
        { ...shell('second', 'echo second >> /shared/order'), volumeMounts },
      ],
      containers: [{ ...shell('main', 'cat /shared/order; mount | grep " /shared "'), volumeMounts }],
    });
    await mustKubectl(['wait', 'pod/prepared', '--for=jsonpath={.status.phase}=Succeeded', waitLimit]);
    expect(await mustKubectl(['logs', 'prepared'])).toMatch(/^first\nsecond\ntmpfs on \/shared type tmpfs .*\n$/);
    await mustKubectl(['delete', 'pod', 'prepared']);
  });

  it('cannot exceed their limits', async () => {
    const limits = { cpu: '500m', memory: '32Mi' };
    const read = 'cat /sys/fs/cgroup/memory.max 2>/dev/null || cat /sys/fs/cgroup/memory/memory.limit_in_bytes';
    await create('limited', { containers: [{ ...shell('c', `${read}; exec sleep 3600`), resources: { limits } }] });
    await ready('limited');
    expect((await mustKubectl(['logs', 'limited'])).trim()).toBe(String(32 << 20));
    // The kernel kills a process that exceeds the limit, or with cgroup v2 its whole container.
    const hoard = 'x=$(head -c 60000000 /dev/zero | tr "\\0" x); echo "$x" | wc -c';
    const endsContainer = existsSync('/sys/fs/cgroup/cgroup.controllers');
    const done = await kubectl(['exec', 'limited', '--', 'sh', '-c', hoard]);
    expect([done.code, done.stdout]).toEqual([endsContainer ? expect.any(Number) : 137, '']);
    const restarts = await eventually('the container runs', async () => {
      const status = await statusOf('limited');
      return status?.state?.running && (!endsContainer || status.restartCount > 0) ? status.restartCount : undefined;
    });
    expect(restarts).toBe(endsContainer ? 1 : 0);
    await mustKubectl(['delete', 'pod', 'limited', '--now']);
  });

  it('are resized while they run, and evicted when a volume exceeds its limit', async () => {
    const write = 'dd if=/dev/zero of=/data/x bs=1M count=3; exec sleep 3600';
    await create('greedy', {
      volumes: [{ name: 'data', emptyDir: { sizeLimit: '1Mi' } }],
      containers: [{ ...shell('c', write), volumeMounts: [{ name: 'data', mountPath: '/data' }] }],
    });
    const sized = (memory: string) => ({ resources: { requests: { memory }, limits: { memory } } });
    await create('sized', { containers: [{ ...shell('c', 'exec sleep 3600'), ...sized('32Mi') }] });
    await ready('sized');
    const before = await statusOf('sized');
    const patch = JSON.stringify({ spec: { containers: [{ name: 'c', ...sized('48Mi') }] } });
    await mustKubectl(['patch', 'pod', 'sized', '--subresource=resize', '-p', patch]);
    const after = await eventually('the resize', async () => {
      const status = await statusOf('sized');
      return status?.resources?.limits?.memory === '48Mi' ? status : undefined;
    });
    expect(after.containerID).toBe(before?.containerID);
    const read = 'cat /sys/fs/cgroup/memory.max 2>/dev/null || cat /sys/fs/cgroup/memory/memory.limit_in_bytes';
    expect((await mustKubectl(['exec', 'sized', '--', 'sh', '-c', read])).trim()).toBe(String(48 << 20));

    await mustKubectl(['wait', 'pod/greedy', '--for=jsonpath={.status.reason}=Evicted', waitLimit]);
    await mustKubectl(['delete', 'pod', 'greedy', 'sized', '--now']);
  });

  it('are started again when their liveness probe fails', async () => {
    const livenessProbe = {
      exec: { command: ['cat', '/tmp/alive'] },
      periodSeconds: 1,
      failureThreshold: 1,
      initialDelaySeconds: 1,
    };
    const script = 'touch /tmp/alive; trap "exit 0" TERM; while true; do sleep 0.1; done';
    await create('sick', { containers: [{ ...shell('c', script), livenessProbe }] });
    await ready('sick');
    const first = (await statusOf('sick'))?.containerID;
    await mustKubectl(['exec', 'sick', '--', 'rm', '/tmp/alive']);
    const restarted = await eventually('a restart', async () => {
      const status = await statusOf('sick');
      return status?.restartCount === 1 && status.state?.running ? status : undefined;
    });
    expect(restarted.containerID).not.toBe(first);
    expect(await mustKubectl(['describe', 'pod', 'sick'])).toMatch(
      /Container c failed liveness probe, will be restarted/,
    );
    await mustKubectl(['delete', 'pod', 'sick']);
  });

  it('that fail at once restart with increasing delay and report it', async () => {
    await create('broken', { containers: [shell('c', 'echo no use; exit 4')] });
    const status = await eventually('CrashLoopBackOff', async () => {
      const found = await statusOf('broken');
      return found?.state?.waiting?.reason === 'CrashLoopBackOff' ? found : undefined;
    });
    expect(status.lastState?.terminated).toMatchObject({ exitCode: 4, reason: 'Error' });
    expect(status.state?.waiting?.message).toMatch(
      /^back-off \d+s restarting failed container=c pod=broken_default\([-0-9a-f]+\)$/,
    );
    expect(await mustKubectl(['logs', 'broken', '--previous'])).toBe('no use\n');
    await mustKubectl(['delete', 'pod', 'broken']);
  });

  it('receive SIGTERM and get their grace period', async () => {
    const script = 'trap "echo asked; sleep 1; echo done; exit 0" TERM; echo up; while true; do sleep 0.1; done';
    await create('polite', {
      // Longer than any test, so the deletion returns only if the kubelet notices the exit.
      terminationGracePeriodSeconds: 3600,
      containers: [
        {
          ...shell('c', script),
          lifecycle: { preStop: { exec: { command: ['sh', '-c', 'echo before > /proc/1/fd/1'] } } },
        },
      ],
    });
    await ready('polite');
    const log = kubectl(['logs', '-f', 'polite']);
    await mustKubectl(['delete', 'pod', 'polite']);
    expect((await log).stdout).toBe('up\nbefore\nasked\ndone\n');
  });
});
