import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, waitLimit } from '@trireme/programs';
import type { Pod } from '@trireme/schema/types/core/v1';
import { describe, expect, it } from 'vitest';
import { clusterName, getJson, mustKubectl } from './run.ts';

const image = 'busybox:1.36';

const create = (name: string, spec: object): Promise<string> =>
  mustKubectl(['create', '-f', '-'], {
    input: JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec }),
  });

const shell = (script: string, more: object = {}): object => ({
  name: 'c',
  image,
  command: ['sh', '-c', script],
  ...more,
});

const until = (name: string, condition: string): Promise<string> =>
  mustKubectl(['wait', `pod/${name}`, `--for=${condition}`, waitLimit]);

const succeeded = 'jsonpath={.status.phase}=Succeeded';

/** The pod's control group. All nodes run on this machine. */
function groupOf(uid: string, controller: string): string {
  const args = ['/sys/fs/cgroup', '-type', 'd', '-path', `*/trireme/${clusterName}/*/pod${uid}`];
  // find exits with 1 if the group of another pod is removed meanwhile.
  const found = spawnSync('find', args, { encoding: 'utf8' }).stdout.trim().split('\n');
  const group = found.find((path) => path.includes(`/${controller}`)) ?? found[0];
  if (!group) throw new Error(`find the control group of pod ${uid}: there is none`);
  return group;
}

/** Shares on cgroup v1, a weight on v2. */
function cpuWeight(uid: string): number {
  const group = groupOf(uid, 'cpu/');
  for (const file of ['cpu.shares', 'cpu.weight']) {
    try {
      return Number(readFileSync(join(group, file), 'utf8'));
    } catch {}
  }
  throw new Error(`read the CPU weight of ${group}: neither version of control groups has one`);
}

describe.skipIf(process.env.E2E_SKIP).concurrent('limits and isolation of real pods', () => {
  it('CPU is shared by what pods request, and containers are confined', async () => {
    const asking = (cpu: string) => ({ containers: [shell('exec sleep 3600', { resources: { requests: { cpu } } })] });
    await create('much', asking('800m'));
    await create('little', asking('100m'));
    const weights: number[] = [];
    for (const name of ['much', 'little']) {
      await until(name, 'condition=Ready');
      weights.push(cpuWeight((await getJson<Pod>('pod', name)).metadata.uid ?? ''));
    }
    expect(weights[0]).toBeGreaterThan(4 * (weights[1] as number));
    const group = groupOf((await getJson<Pod>('pod', 'much')).metadata.uid ?? '', 'pids/');
    expect(readFileSync(join(group, 'pids.max'), 'utf8')).toBe('4096\n');
    const filtered = 'Seccomp:\t2';
    expect(await mustKubectl(['exec', 'much', '--', 'grep', 'Seccomp:', '/proc/1/status'])).toContain(filtered);
    await mustKubectl(['delete', 'pod', 'much', 'little', '--now']);
  });

  it('a pod cannot exceed its total memory limit', async () => {
    const hoard = 'x=$(head -c 60000000 /dev/zero | tr "\\0" x); echo "$x" | wc -c';
    const resources = { limits: { memory: '32Mi', cpu: '500m' } };
    await create('whole', { restartPolicy: 'Never', resources, containers: [shell(hoard)] });
    const ended = await eventually('the end of the pod', async () => {
      const [status] = (await getJson<Pod>('pod', 'whole')).status?.containerStatuses ?? [];
      return status?.state?.terminated;
    });
    expect(ended.reason).toBe('OOMKilled');
    expect(await mustKubectl(['logs', 'whole'])).not.toContain('60000001');
    await mustKubectl(['delete', 'pod', 'whole', '--now']);
  });

  it('the fsGroup reads a secret that only its owner may read', async () => {
    await mustKubectl(['create', 'secret', 'generic', 'tls', '--from-literal=key=private']);
    await create('key-reader', {
      restartPolicy: 'Never',
      securityContext: { runAsUser: 1000, fsGroup: 2000 },
      volumes: [{ name: 'tls', secret: { secretName: 'tls', defaultMode: 0o400 } }],
      containers: [shell('cat /tls/key', { volumeMounts: [{ name: 'tls', mountPath: '/tls' }] })],
    });
    await until('key-reader', succeeded);
    expect(await mustKubectl(['logs', 'key-reader'])).toBe('private');
    await mustKubectl(['delete', 'pod/key-reader', 'secret/tls', '--now']);
  });

  it('volumes handle a missing optional file, a created directory and a link that leads outside', async () => {
    const volumes = [
      { name: 'conf', configMap: { name: 'none', optional: true } },
      { name: 'data', emptyDir: {} },
    ];
    const missing = { name: 'conf', mountPath: '/etc/extra.conf', subPath: 'extra.conf' };
    const made = { name: 'data', mountPath: '/made', subPath: 'new/one' };
    await create('parts', {
      restartPolicy: 'Never',
      securityContext: { runAsUser: 1000 },
      volumes,
      containers: [shell('ls -A /etc/extra.conf; touch /made/file; ls /made', { volumeMounts: [missing, made] })],
    });
    await until('parts', succeeded);
    expect(await mustKubectl(['logs', 'parts'])).toBe('file\n');

    await create('escape', {
      volumes,
      initContainers: [
        {
          name: 'i',
          image,
          command: ['ln', '-s', '/etc', '/d/out'],
          volumeMounts: [{ name: 'data', mountPath: '/d' }],
        },
      ],
      containers: [shell('ls /x', { volumeMounts: [{ name: 'data', mountPath: '/x', subPath: 'out' }] })],
    });
    const waiting = await eventually('the refusal', async () => {
      const [status] = (await getJson<Pod>('pod', 'escape')).status?.containerStatuses ?? [];
      return status?.state?.waiting?.reason === 'CreateContainerConfigError' ? status.state.waiting : undefined;
    });
    expect(waiting.message).toBe('failed to prepare subPath for volumeMount "data" of container "c"');
    await mustKubectl(['delete', 'pod', 'parts', 'escape', '--now']);
  });

  it('a pod that exceeds its disk limit is evicted', async () => {
    await create('cache', {
      volumes: [{ name: 'cache', emptyDir: { sizeLimit: '1Mi' } }],
      containers: [
        shell('head -c 5000000 /dev/zero > /cache/data; exec sleep 3600', {
          volumeMounts: [{ name: 'cache', mountPath: '/cache' }],
        }),
      ],
    });
    await until('cache', 'jsonpath={.status.reason}=Evicted');
    await mustKubectl(['delete', 'pod', 'cache', '--now']);
  });

  it('a pod that needs unsupported isolation does not run', async () => {
    const sysctls = [{ name: 'net.core.somaxconn', value: '1024' }];
    await create('unsafe', { securityContext: { sysctls }, containers: [shell('exec sleep 3600')] });
    await until('unsafe', 'jsonpath={.status.reason}=SysctlForbidden');
    await mustKubectl(['delete', 'pod', 'unsafe', '--now']);
  });
});
