import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nodePortOf, triremeIngressClass } from '@trireme/http-routing';
import { createCa, issue } from '@trireme/pki';
import { ingresses, secrets } from '@trireme/schema/resources';
import { rssMb } from '../load/process-sample.ts';
import type { Measurement } from '../load/window.ts';
import { type Row, rowOf, spreadOf } from '../report/report.ts';
import { settle } from '../run/session.ts';
import { endpointAddress, startIngressPeers } from './ingress-peers.ts';
import type { NodeJob, Results } from './node-job.ts';
import { askEndpoint, createService, namespace } from './services.ts';
import { nodeAddress, type Testbed } from './testbed.ts';
import { until } from './until.ts';
import { runWrk } from './wrk.ts';

const name = 'web';

type KeyPair = Pick<Awaited<ReturnType<typeof issue>>, 'certificatePem' | 'privateKeyPem'>;

/** Our data path and its peers alternate in front of the same endpoint. */
export async function measureIngress(testbed: Testbed, job: NodeJob, say: (line: string) => void): Promise<Results> {
  const certificate = { subject: { commonName: name }, validDays: 1, nowMs: Date.now() };
  const pair = await issue(await createCa(certificate), { ...certificate, usages: ['server'] });
  await createIngress(testbed, pair);
  const pem = join(testbed.workshop.directory, 'pair.pem');
  writeFileSync(pem, `${pair.certificatePem}\n${pair.privateKeyPem}`);
  const proxy = testbed.startOurProxy();
  const peers = startIngressPeers(testbed.workshop, pem, job).map((peer) => ({
    ...peer,
    pids: peer.children.map(({ pid }) => pid),
  }));
  for (const port of [...peers.map(({ http }) => http), nodePortOf(80)]) {
    await until(`a page at port ${port}`, async () => (await askEndpoint(nodeAddress, port)) === endpointAddress);
  }
  const ours = { pids: [dataPathPid(testbed) ?? 0], http: nodePortOf(80), https: nodePortOf(443) };
  await settle(() => [proxy.pid, ...ours.pids]);
  const memoryOf = ({ pids }: typeof ours) => spreadOf([pids.reduce((sum, pid) => sum + rssMb(pid), 0)]);
  const figures = peers.map((peer) => ({
    name: `Ingress: idle memory, beside ${peer.name}`,
    unit: 'MB',
    ours: memoryOf(ours),
    peer: memoryOf(peer),
  }));
  const rows: Row[] = [];
  for (const scheme of ['http', 'https'] as const) {
    for (const clients of job.clients) {
      say(`Ingress: ${scheme}, ${clients} clients`);
      const seen = new Map([ours, ...peers].map((side) => [side, [] as Measurement[]]));
      for (let round = 0; round <= job.rounds; round++) {
        for (const [{ pids, [scheme]: port }, all] of seen) {
          const measured = await runWrk({
            url: `${scheme}://${nodeAddress}:${port}/`,
            clients,
            seconds: job.seconds,
            pids,
          });
          // The first round is a warm-up.
          if (round > 0) all.push(measured);
        }
      }
      for (const peer of peers)
        rows.push(
          rowOf(`Ingress: ${scheme}, beside ${peer.name}`, clients, seen.get(ours) ?? [], seen.get(peer) ?? []),
        );
    }
  }
  await testbed.client.resource(ingresses).delete({ name, namespace });
  await until('the end of the data path', async () => dataPathPid(testbed) === undefined);
  await Promise.all([proxy, ...peers.flatMap(({ children }) => children)].map((child) => child.stop()));
  return { rows, figures };
}

function dataPathPid({ nodeDirectory }: Testbed): number | undefined {
  const table = readFileSync(join(nodeDirectory, 'run', 'proxy.json'), 'utf8');
  return (JSON.parse(table) as { readonly processes: readonly { readonly pid?: number }[] }).processes[0]?.pid;
}

async function createIngress({ client }: Testbed, pair: KeyPair): Promise<void> {
  const metadata = { name, namespace };
  const stringData = { 'tls.crt': pair.certificatePem, 'tls.key': pair.privateKeyPem };
  await createService(client, name, '10.96.0.80', [endpointAddress]);
  await client
    .resource(secrets)
    .create({ apiVersion: 'v1', kind: 'Secret', type: 'kubernetes.io/tls', metadata, stringData });
  await client.resource(ingresses).create({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { ...metadata, annotations: { 'nginx.ingress.kubernetes.io/ssl-redirect': 'false' } },
    spec: {
      ingressClassName: triremeIngressClass.metadata.name,
      defaultBackend: { service: { name, port: { number: 80 } } },
      tls: [{ secretName: name }],
    },
  });
}
