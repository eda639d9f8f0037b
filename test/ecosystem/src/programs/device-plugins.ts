import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { eventually } from '@trireme/programs';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import { type Cluster, startCluster } from '../cluster.ts';
import { debianPackages } from '../sources/debian.ts';
import { goModule, goProgram } from '../sources/go.ts';
import { type Program, type Trial, Unavailable } from '../trial.ts';

const genericVersion = 'v0.0.0-20260515115838-2cc50b05d4d2';
const fuse = 'devic.es/fuse';

export const genericDevicePlugin: Program = {
  name: 'generic-device-plugin',
  version: genericVersion,
  async run(trial) {
    if (!existsSync('/dev/fuse')) throw new Unavailable('needs /dev/fuse');
    const module = `github.com/squat/generic-device-plugin@${genericVersion}`;
    const manifest = trial.given('generic-device-plugin/manifests/generic-device-plugin.yaml');
    const programs = { '/plugin': await goProgram({ module, package: '.' }) };
    const cluster = await startCluster(trial);
    const { kubectl } = cluster;
    await cluster.load({ name: 'squat/generic-device-plugin:latest', programs, entrypoint: ['/plugin'] });
    await kubectl(['apply', '-f', manifest]);
    // The manifest has the tag `latest`, which means a pull at each start.
    const patch = [{ op: 'replace', path: '/spec/template/spec/containers/0/imagePullPolicy', value: 'IfNotPresent' }];
    await kubectl(`patch -n kube-system ds/generic-device-plugin --type=json -p ${JSON.stringify(patch)}`);
    await trial.check('the node offers its devices', () => untilOffered(cluster, fuse, 10));
    await trial.check('only a pod that asks for /dev/fuse can open it', async () => {
      await startPods(cluster, podWith('first', fuse, 9), podWith('none', fuse, 0));
      await kubectl(['exec', 'first', '--', 'sh', '-c', 'exec 3<>/dev/fuse']);
      await assert.rejects(kubectl('exec none -- ls /dev/fuse'), /No such file/);
    });
    await trial.check('a pod keeps its devices while the agent and the plugin restart', async () => {
      const before = await devicesOf(cluster, 'first');
      await kubectl('delete pod -n kube-system -l app.kubernetes.io/name=generic-device-plugin');
      await untilOffered(cluster, fuse, 10);
      await restartAgent(cluster);
      await startPods(cluster, podWith('second', fuse, 1));
      assert.deepEqual(await devicesOf(cluster, 'first'), before);
      assert.equal(new Set([...before, ...(await devicesOf(cluster, 'second'))]).size, 10);
    });
    await trial.check('the node refuses a pod for which no device is left', async () => {
      const pod = podWith('third', fuse, 1);
      await cluster.apply({ ...pod, spec: { ...pod.spec, nodeName: 'node-1' } });
      await cluster.until('jsonpath={.status.reason}=UnexpectedAdmissionError', 'pod/third');
    });
  },
};

const kubernetesVersion = 'v1.37.3';
const sample = 'example.com/resource';

/** Kubernetes' own plugin for tests, with CDI. The version of containerd decides whether its pods can start. */
function sampleDevicePlugin(
  name: string,
  suite: string,
  check: (trial: Trial, cluster: Cluster) => Promise<void>,
): Program {
  return {
    name,
    version: `${kubernetesVersion}, containerd of ${suite}`,
    async run(trial) {
      const manifest = trial.given('kubernetes/sample-device-plugin.yaml');
      const module = `k8s.io/kubernetes@${kubernetesVersion}`;
      const source = await goModule(module);
      const staged = [...readFileSync(join(source, 'go.mod'), 'utf8').matchAll(/(\S+) => \.\/staging/g)];
      const edits = staged.map(([, path]) => `-replace=${path}=${path}@${kubernetesVersion.replace('v1', 'v0')}`);
      const programs = { '/plugin': await goProgram({ module, package: './test/images/sample-device-plugin', edits }) };
      const containerd = join(await debianPackages({ suite, packages: ['containerd'] }), 'usr/bin');
      // The plugin has fixed paths on the machine.
      const made = ['/var/run/cdi', '/var/run/cdi/example.com.json', '/tmp/Dev-1', '/tmp/Dev-2'].filter(
        (path) => !existsSync(path),
      );
      trial.defer(() => made.map((path) => rmSync(path, { recursive: true, force: true })));
      const cluster = await startCluster(trial, { env: { PATH: `${containerd}${delimiter}${process.env.PATH}` } });
      const image = 'registry.k8s.io/e2e-test-images/sample-device-plugin:1.8.0';
      await cluster.load({ name: image, programs, entrypoint: ['/plugin'], env: { CDI_ENABLED: '1' } });
      await cluster.kubectl(['apply', '-f', manifest]);
      await untilOffered(cluster, sample, 2);
      await check(trial, cluster);
    },
  };
}

const getsCdiDevice = (trial: Trial, cluster: Cluster): Promise<void> =>
  trial.check("a pod gets the plugin's mount, and the device and the variable of its CDI file", async () => {
    await startPods(cluster, podWith('cdi', sample, 1));
    const script = 'test -b /tmp/$CDI_DEVICE && grep -c " /tmp/Dev-" /proc/mounts && echo $CDI_DEVICE';
    const [id] = await devicesOf(cluster, 'cdi');
    assert.equal(await cluster.kubectl(['exec', 'cdi', '--', 'sh', '-c', script]), `1\nCDI-${id}\n`);
  });

export const cdiPrograms: readonly Program[] = [
  sampleDevicePlugin('cdi', 'sid', getsCdiDevice),
  sampleDevicePlugin('cdi-containerd-1.7', 'trixie', getsCdiDevice),
  sampleDevicePlugin('cdi-containerd-1.6', 'bookworm', (trial, cluster) =>
    trial.check('a pod with a CDI device does not start, and says why', async () => {
      await cluster.apply(podWith('cdi', sample, 1));
      const waiting = '.status.containerStatuses[0].state.waiting';
      await cluster.until(`jsonpath={${waiting}.reason}=CreateContainerConfigError`, 'pod/cdi');
      assert.match(
        await cluster.kubectl(`get pod/cdi -o jsonpath={${waiting}.message}`),
        /would ignore the CDI devices/,
      );
    }),
  ),
];

function podWith(name: string, resource: string, count: number): Pod {
  const resources = { limits: { [resource]: String(count) } };
  const containers = [{ name, image: 'trireme.local/busybox', command: ['sleep', '3600'], resources }];
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { containers } };
}

async function startPods(cluster: Cluster, ...pods: readonly Pod[]): Promise<void> {
  await cluster.apply(...pods);
  for (const { metadata } of pods) await cluster.until('condition=Ready', `pod/${metadata.name}`);
}

async function devicesOf(cluster: Cluster, name: string): Promise<readonly string[]> {
  const [container] = (await cluster.get<Pod>(`pod/${name}`)).status?.containerStatuses ?? [];
  return container?.allocatedResourcesStatus?.[0]?.resources?.map(({ resourceID }) => resourceID) ?? [];
}

function untilOffered(cluster: Cluster, resource: string, count: number): Promise<unknown> {
  return eventually(`the node offers ${count} of ${resource}`, async () => {
    const { status } = await cluster.get<Node>('node/node-1');
    return status?.allocatable?.[resource] === String(count) || undefined;
  });
}

async function restartAgent({ trireme }: Cluster): Promise<void> {
  const pid = async (): Promise<number | undefined> => {
    const { processes } = JSON.parse(await trireme('status -o json')) as {
      processes: { name: string; pid?: number }[];
    };
    return processes.find(({ name }) => name === 'agent-1')?.pid;
  };
  const before = await eventually('the agent runs', pid);
  process.kill(before, 'SIGKILL');
  await eventually('the agent runs again', async () => ((await pid()) ?? before) !== before || undefined);
}
