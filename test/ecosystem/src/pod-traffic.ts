import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@trireme/programs';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { Cluster } from './cluster.ts';
import type { Trial } from './trial.ts';
import { serverOf } from './web-server.ts';

/** Its page is the address of the client. */
const script = `mkdir -p /www/cgi-bin; cd /www/cgi-bin
printf '#!/bin/sh\\necho; echo $REMOTE_ADDR' >peer; chmod +x peer; exec httpd -f -p 0.0.0.0:8080 -h /www`;

/** Starts the Deployment and Service `client` on node-1 and `server` on node-2. */
async function startPods(cluster: Cluster): Promise<void> {
  const container = { image: 'trireme.local/busybox', imagePullPolicy: 'Never', command: ['sh', '-c', script] };
  const on = (node: string) => ({ nodeSelector: { 'kubernetes.io/hostname': node } });
  await cluster.apply(...serverOf('client', container, on('node-1')), ...serverOf('server', container, on('node-2')));
  for (const name of ['client', 'server']) await cluster.until('condition=Available', `deployment/${name}`);
}

async function addressOf(cluster: Cluster, app: string): Promise<string> {
  return (await cluster.get<{ items: readonly Pod[] }>(`pods -l app=${app}`)).items[0]?.status?.podIP ?? '';
}

const ask = async ({ kubectl }: Cluster, host: string): Promise<string> =>
  (await kubectl(`exec deployment/client -- timeout 5 wget -q -O - http://${host}/cgi-bin/peer`)).trim();

/** Checks that a pod reaches one on the other node with its own address: directly, and by the name of a Service. */
export async function checkPodTraffic(trial: Trial, cluster: Cluster): Promise<void> {
  await startPods(cluster);
  const [client, server] = [await addressOf(cluster, 'client'), await addressOf(cluster, 'server')];
  const reaches = (host: string) =>
    eventually(`ask ${host}`, async () => {
      assert.equal(await ask(cluster, host), client);
      return true;
    });
  await trial.check('a pod reaches a pod on the other node', () => reaches(`${server}:8080`));
  await trial.check('a pod reaches a Service by its name', () => reaches('server'));
}

/** Call it after `checkPodTraffic`. */
export async function checkNetworkPolicy(trial: Trial, cluster: Cluster, claim: string): Promise<void> {
  const spec = { podSelector: { matchLabels: { app: 'server' } }, policyTypes: ['Ingress'] };
  const policy = { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name: 'closed' }, spec };
  const isOpen = (): Promise<boolean> => ask(cluster, 'server').then(Boolean, () => false);
  await trial.check(claim, async () => {
    await cluster.apply(policy);
    await eventually('the policy blocks', async () => !(await isOpen()) || undefined);
    await cluster.kubectl('delete networkpolicy closed');
    await eventually('the way is open again', async () => (await isOpen()) || undefined);
  });
}

export const networkGuide = join(import.meta.dirname, '../../../docs/guides/network.md');

/** Cluster DNS runs on the nodes, so the usual rule for the pods of kube-dns selects nothing. */
export async function checkDnsRule(trial: Trial, cluster: Cluster, section: string): Promise<void> {
  const lookUp = 'exec deployment/client -- timeout 5 nslookup -type=a server.default.svc.cluster.local';
  const resolves = (): Promise<boolean> => cluster.kubectl(lookUp).then(Boolean, () => false);
  const to = [{ namespaceSelector: {}, podSelector: { matchLabels: { 'k8s-app': 'kube-dns' } } }];
  const spec = { podSelector: {}, policyTypes: ['Egress'], egress: [{ to }] };
  await cluster.apply({ apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name: 'dns' }, spec });
  await eventually('the policy blocks', async () => !(await resolves()) || undefined);
  const [, text = ''] = readFileSync(networkGuide, 'utf8').split(`### ${section}`);
  await trial.check('the rule of the network guide lets isolated pods use DNS', async () => {
    await cluster.kubectl('apply -f -', { input: /^apiVersion: [^`]+/m.exec(text)?.[0] ?? '' });
    await eventually('names resolve again', async () => (await resolves()) || undefined);
  });
}
