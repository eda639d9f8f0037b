import { eventually, waitLimit } from '@trireme/programs';
import { describe } from 'vitest';
import { podsOf } from './cluster-state.ts';
import { claim, service, webServer, workload } from './manifests.ts';
import { clusterName, trireme } from './run.ts';
import { inNamespace, it } from './space.ts';

describe.skipIf(process.env.E2E_SKIP)('tutorials', () => {
  // On a cluster of its own, because it needs three nodes and cordons them.
  it('running ZooKeeper', async ({ expect, onTestFinished }) => {
    const command = (...args: readonly string[]) => trireme([...args, '--name', `${clusterName}-zk`]);
    onTestFinished(async () => void (await command('down', '--purge', '--grace-period=0')));
    await command('down', '--purge');
    const up = await command('up', '--members', '1', '--nodes', '3', waitLimit);
    expect(up.code, up.stderr).toBe(0);
    const space = inNamespace('default', (await command('kubeconfig')).stdout.trim());
    const apart = { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: { app: 'zk' } } };
    const pod = {
      affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [apart] } },
      securityContext: { runAsUser: 1000, fsGroup: 1000 },
      containers: [webServer('', { volumeMounts: [{ name: 'data', mountPath: '/www' }] })],
    };
    const set = {
      serviceName: 'zk',
      replicas: 3,
      podManagementPolicy: 'Parallel',
      volumeClaimTemplates: [claim('data')],
    };
    await space.apply(service('zk', { clusterIP: 'None' }), workload('StatefulSet', 'zk', pod, set));
    await space.kubectl('create poddisruptionbudget zk --selector=app=zk --max-unavailable=1');
    const allReady = () => space.until('jsonpath={.status.disruptionsAllowed}=1', 'poddisruptionbudget/zk');
    await allReady();
    const nodes = (await podsOf(space, 'zk')).map(({ spec }) => spec.nodeName);
    expect(nodes.toSorted()).toEqual(['node-1', 'node-2', 'node-3']);
    const write = 'echo world > /www/hello; stat -c %u:%g /www/hello';
    expect(await space.kubectl(['exec', 'zk-0', '--', 'sh', '-c', write])).toBe('1000:1000\n');

    const drain = (ordinal: number): string => `drain ${nodes[ordinal]} --ignore-daemonsets --force`;
    expect(await space.kubectl(drain(0))).toContain('drained');
    await eventually('a pod that waits', () => space.until('condition=PodScheduled=false', 'pod/zk-0'));
    const refusal = () => space.kubectl(`${drain(1)} --timeout=1s`).catch(String);
    await expect.poll(refusal).toContain("would violate the pod's disruption budget");
    await space.kubectl(`uncordon ${nodes[0]}`);
    await allReady();
    expect(await space.kubectl(drain(1))).toContain('drained');
    const read = () =>
      space.kubectl('exec zk-2 -- timeout 20 wget -q -O - http://zk-0.zk.default.svc.cluster.local:8080/hello');
    expect(await eventually('the value', read)).toBe('world\n');
  });
});
