import { eventually } from '@trireme/programs';
import type { Job } from '@trireme/schema/types/batch/v1';
import type { Pod, Service } from '@trireme/schema/types/core/v1';
import { describe, expect } from 'vitest';
import { nodeAddresses } from './cluster-state.ts';
import { claim, idle, shell, workload } from './manifests.ts';
import { requestPage } from './page-requests.ts';
import { kubectl } from './run.ts';
import { it, type Space } from './space.ts';
import { startSteadyRequests } from './steady-requests.ts';

const nodesOf = async ({ getJson }: Space, selector: string): Promise<readonly (string | undefined)[]> =>
  (await getJson<{ items: readonly Pod[] }>(`pods -l ${selector}`)).items
    .filter(({ metadata }) => !metadata.deletionTimestamp)
    .map(({ spec }) => spec.nodeName)
    .sort();

describe.skipIf(process.env.E2E_SKIP).concurrent('controllers', () => {
  it('a canary, its promotion and the way back fail no request', async ({ space }) => {
    await space.kubectl('apply -f examples/canary.yaml');
    await space.kubectl('rollout status deployment/shop');
    await space.kubectl('rollout status deployment/shop-canary');
    const [port] = (await space.getJson<Service>('service shop')).spec.ports ?? [];
    const [host] = (await nodeAddresses()).values();
    const target = { host, port: port?.nodePort };
    await eventually('the first page', () => requestPage(target));
    const requests = startSteadyRequests(target, 10);
    try {
      await Promise.all([requests.seen('version 1'), requests.seen('version 2')]);
      await space.kubectl('set env deployment/shop VERSION=2');
      await space.kubectl('rollout status deployment/shop');
      await space.kubectl('delete deployment shop-canary');
      await space.kubectl('rollout undo deployment/shop');
      await space.kubectl('rollout status deployment/shop');
      await requests.seen('version 1');
    } finally {
      await requests.stop();
    }
    expect(requests.failures).toEqual([]);
  });

  it('a daemon set follows the labels of nodes, and updates one node after the other', async ({
    space,
    onTestFinished,
  }) => {
    onTestFinished(async () => void (await kubectl(['label', 'nodes', '--all', 'disk-'])));
    const ready = (count: number): Promise<string> =>
      space.until(`jsonpath={.status.numberReady}=${count}`, 'daemonset/cache');
    await space.kubectl('label node node-1 disk=ssd');
    await space.apply(workload('DaemonSet', 'cache', { nodeSelector: { disk: 'ssd' }, containers: [idle] }));
    await ready(1);
    expect(await nodesOf(space, 'app=cache')).toEqual(['node-1']);
    await space.kubectl('label node node-2 disk=ssd');
    await ready(2);
    await space.kubectl('set image daemonset/cache c=busybox:latest');
    expect(await space.kubectl('rollout status daemonset/cache')).toContain('successfully rolled out');
    await space.kubectl('label node node-1 disk-');
    await ready(1);
    expect(await nodesOf(space, 'app=cache')).toEqual(['node-2']);
    expect(await space.kubectl('rollout undo daemonset/cache --to-revision=1')).toContain('rolled back');
    await space.kubectl('rollout status daemonset/cache');
    expect(await space.kubectl('get pods -o jsonpath={..spec.containers[0].image}')).toBe('busybox:1.36');
  });

  it('annotated deployments roll with their configuration, and back after a failure', async ({ space }) => {
    await space.kubectl('create configmap greeting --from-literal=TEXT=hello');
    const container = shell('sleep 3600', { envFrom: [{ configMapRef: { name: 'greeting' } }] });
    await space.apply(workload('Deployment', 'web', { containers: [container] }));
    const annotations = 'trireme.dev/roll-on-config-change=true trireme.dev/rollback-on-failure=true';
    await space.kubectl(`annotate deployment web ${annotations}`);
    await space.kubectl('rollout status deployment/web');
    const until = (what: string, command: string, text: string) =>
      eventually(what, async () => (await space.kubectl(command)).includes(text) || undefined);
    await until('the digests are stored', 'get secrets', 'config-digests-');
    await space.kubectl('patch configmap greeting -p {"data":{"TEXT":"goodbye"}}');
    await until('the pod has the new text', 'exec deployment/web -- env', 'TEXT=goodbye');
    await space.kubectl('rollout status deployment/web');

    const containers = [{ name: 'c', image: 'missing:1', imagePullPolicy: 'Never' }];
    const spec = { progressDeadlineSeconds: 2, template: { spec: { containers } } };
    await space.kubectl(`patch deployment web -p ${JSON.stringify({ spec })}`);
    await until('the rollback', 'get events --field-selector reason=RolledBack', 'deployment/web');
    await space.until('jsonpath={.status.replicas}=1', 'deployment/web');
    expect(await space.kubectl('get deployment web -o jsonpath={..image}')).toBe('busybox:1.36');
    await until('the pod of the last good revision serves', 'exec deployment/web -- env', 'TEXT=goodbye');
  });

  it('an indexed job reports the indexes that succeeded and failed', async ({ space }) => {
    const script = 'echo "part $JOB_COMPLETION_INDEX of $(hostname)"; [ $JOB_COMPLETION_INDEX != 2 ]';
    const container = { name: 'c', image: 'busybox:1.36', command: ['sh', '-c', script] };
    const template = { spec: { restartPolicy: 'Never', containers: [container] } };
    const spec = { completions: 4, parallelism: 4, completionMode: 'Indexed', backoffLimitPerIndex: 0, template };
    await space.apply({ apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'parts' }, spec });
    await space.until('condition=Failed', 'job/parts');
    const { status } = await space.getJson<Job>('job parts');
    expect(status).toMatchObject({ completedIndexes: '0,1,3', failedIndexes: '2', succeeded: 3, failed: 1 });
    const logs = await space.kubectl('logs -l batch.kubernetes.io/job-completion-index=3');
    expect(logs).toBe('part 3 of parts-3\n');
  });

  it('a cron job starts a run that it missed', async ({ space }) => {
    await space.kubectl([
      ...['create', 'cronjob', 'report', '--image=busybox:1.36', '--schedule=0 0 1 1 *'],
      ...['--', 'echo', 'the report'],
    ]);
    // As if the controller had stopped before the last new year.
    const status = { lastScheduleTime: `${new Date().getFullYear() - 1}-12-31T00:00:00Z` };
    await space.kubectl(['patch', 'cronjob', 'report', '--subresource=status', '-p', JSON.stringify({ status })]);
    await space.until('jsonpath={.status.lastSuccessfulTime}', 'cronjob/report');
    const [job] = (await space.getJson<{ items: readonly Job[] }>('jobs')).items;
    expect(await space.kubectl(`logs job/${job?.metadata.name}`)).toBe('the report\n');
    await space.kubectl('delete cronjob report --cascade=foreground');
    expect(await space.kubectl('get jobs,pods -o name')).toBe('');
  });

  it('an urgent pod takes the place of another pod', async ({ space, onTestFinished }) => {
    onTestFinished(async () => void (await kubectl(['delete', 'priorityclass', 'urgent'])));
    await space.kubectl('create priorityclass urgent --value=1000');
    // Each node has this port once, and only these pods want it, so no pod of another test loses its place.
    const containers = [{ ...idle, ports: [{ containerPort: 9, hostPort: 29_999 }] }];
    await space.apply(workload('Deployment', 'patient', { containers }, { replicas: 2 }));
    await space.kubectl('rollout status deployment/patient');
    const spec = { priorityClassName: 'urgent', containers };
    await space.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'urgent' }, spec });
    await space.until('condition=Ready', 'pod/urgent');
    const events = await space.kubectl('get events --field-selector reason=Preempted');
    expect(events).toMatch(/pod\/patient-\S+\s+Preempted by pod \S+ on node node-\d/);
    await space.until('jsonpath={.status.unavailableReplicas}=1', 'deployment/patient');
  });

  it('a deleted namespace leaves nothing behind', async ({ space }) => {
    const writer = {
      containers: [{ ...idle, volumeMounts: [{ name: 'data', mountPath: '/data' }] }],
      volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
    };
    await space.apply(claim('data'), workload('Deployment', 'writer', writer));
    await space.kubectl('create configmap settings --from-literal=a=1');
    await space.kubectl('expose deployment writer --port=80');
    await space.kubectl('rollout status deployment/writer');
    const { spec } = await space.getJson<{ spec: { volumeName: string } }>('pvc data');
    await space.kubectl(`delete namespace ${space.namespace}`);
    const kinds = (await space.kubectl('api-resources --verbs=list --namespaced -o name')).trim().split('\n');
    expect(await space.kubectl(`get ${kinds.join()} -o name`)).toBe('');
    await space.until('delete', `pv/${spec.volumeName}`);
  });
});
