import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { kubernetesVersion } from '@trireme/base/kubernetes-release';
import { createCluster, logLines, type ServedCluster } from '@trireme/cluster/node';
import { run } from '@trireme/programs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Clients, installClients, minors, newestMinor, oldestMinor } from './install-clients.ts';

let clients: Clients;
let cluster: ServedCluster;
const directory = mkdtempSync(join(tmpdir(), 'kubectl-'));
const kubeconfig = join(directory, 'kubeconfig');

beforeAll(async () => {
  clients = await installClients();
  cluster = await createCluster({ https: true, images: { web: { program: logLines('ready') } } });
  writeFileSync(kubeconfig, cluster.kubeconfig, { mode: 0o600 });
});
afterAll(async () => {
  await cluster?.stop();
  rmSync(directory, { recursive: true, force: true });
});

const web = (namespace: string): string => `
apiVersion: v1
kind: Namespace
metadata: { name: ${namespace} }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web, namespace: ${namespace} }
spec:
  replicas: 2
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec: { containers: [{ name: web, image: web }] }
`;

const gadgets = (group: string): string => `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: gadgets.${group} }
spec:
  group: ${group}
  scope: Namespaced
  names: { plural: gadgets, kind: Gadget }
  versions:
    - name: v1
      served: true
      storage: true
      additionalPrinterColumns: [{ name: Size, type: integer, jsonPath: .spec.size }]
      schema:
        openAPIV3Schema:
          type: object
          properties: { spec: { type: object, properties: { size: { type: integer, minimum: 1 } } } }
`;

/** A command, a part of its output, and its input. */
type Step = readonly [command: string, printed: RegExp, input?: string];

/** What each version does in its own way: choose versions of the API, print tables, compare, and read schemas. */
const firstSteps = (namespace: string): readonly Step[] => [
  ['version', new RegExp(`Server Version: .*${kubernetesVersion}`, 's')],
  ['apply -f -', /deployment\.apps\/web created/, web(namespace)],
  ['rollout status deployment/web', /successfully rolled out/],
  ['get deployments', /NAME +READY +UP-TO-DATE +AVAILABLE +AGE\nweb +2\/2 +2 +2 /],
  ['diff -f -', /^$/, web(namespace)],
  ['explain deployment.spec.paused', /FIELD: +paused <boolean>/],
];

const furtherSteps = (namespace: string): readonly Step[] => [
  ['get pods -o wide', /READINESS GATES\nweb-.* node-1 /],
  ['get pods -l app=web -o jsonpath={.items[*].status.phase}', /^Running Running$/],
  ['describe deployment web', /2 desired \| 2 updated \| 2 total \| 2 available.*ScalingReplicaSet/s],
  ['logs deployment/web', /^ready\n$/],
  ['apply --server-side --force-conflicts -f -', /deployment\.apps\/web serverside-applied/, web(namespace)],
  ['scale deployment web --replicas 1', /deployment\.apps\/web scaled/],
  ['label deployment web tier=front', /deployment\.apps\/web labeled/],
  ['patch deployment web -p {"spec":{"paused":true}}', /deployment\.apps\/web patched/],
  ['auth can-i delete pods', /^yes\n$/],
  ['delete deployment web --cascade=foreground', /deployment\.apps "web" deleted/],
  ['apply -f -', /gadgets\.\S+ created/, gadgets(`${namespace}.example.com`)],
  ['wait --for condition=established crd --all', /condition met/],
  [
    'create -f -',
    /gadget\.\S+\/a created/,
    `{"apiVersion":"${namespace}.example.com/v1","kind":"Gadget","metadata":{"name":"a"},"spec":{"size":3}}`,
  ],
  [`get gadgets.${namespace}.example.com`, /NAME +SIZE\na +3\n/],
  [`delete crd gadgets.${namespace}.example.com`, /deleted/],
];

/** The versions between the oldest and the newest take the first steps only. */
const stepsOf = (minor: number, namespace: string): readonly Step[] => [
  ...firstSteps(namespace),
  ...(minor === oldestMinor || minor === newestMinor ? furtherSteps(namespace) : []),
  [`delete namespace ${namespace}`, /namespace "\S+" deleted/],
];

describe.each(minors)('kubectl 1.%i', (minor) => {
  it('runs, shows and deletes workloads', async () => {
    const namespace = `v${minor}`;
    const kubectl = clients.kubectls.get(minor) ?? '';
    for (const [command, printed, input = ''] of stepsOf(minor, namespace)) {
      const args = ['--kubeconfig', kubeconfig, '--namespace', namespace, ...command.split(' ')];
      const { code, stdout, stderr } = await run(kubectl, args, {
        input,
        env: { HOME: directory },
      });
      expect(stdout, `kubectl ${command} ended with ${code}: ${stderr}`).toMatch(printed);
    }
  });
});
