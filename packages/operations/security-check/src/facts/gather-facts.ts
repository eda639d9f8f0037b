import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, isAbsolute, join } from 'node:path';
import { CodedError } from '@trireme/base';
import { type ApiClient, createApiClient } from '@trireme/client';
import { createCa, issue } from '@trireme/pki';
import type { HttpTransport, World } from '@trireme/ports';
import {
  clusterrolebindings,
  clusterroles,
  networkpolicies,
  nodes,
  pods,
  rolebindings,
  roles,
  subjectaccessreviews,
} from '@trireme/schema/resources';
import type { Target } from '@trireme/target';
import { type ClusterPlaces, type MemberPlace, placesOf } from './cluster-places.ts';
import { readStoredSecrets } from './encryption-facts.ts';
import { below, credentialFacts, factsOf, memberFiles, nodeFiles, serviceUnits } from './file-facts.ts';
import { readMember } from './member-facts.ts';
import { readNode } from './node-facts.ts';
import { observe } from './observe.ts';
import type { ClientCertificate } from './port-facts.ts';
import type { ClusterObjects, FileFact, Rights, SecurityFacts } from './security-facts.ts';

/** Observes a running cluster, and changes nothing in it. */
export async function gatherFacts(world: World, target: Target): Promise<SecurityFacts> {
  const places = await placesOf(target);
  const [first] = places.members;
  if (!first) throw new CodedError('no-member', `check ${target.name}: no member is on this machine`);
  const client = createApiClient(first.api, world);
  const nodeList = await client
    .resource(nodes)
    .listAll()
    .catch((cause: unknown) => {
      throw new CodedError('no-answer', `check ${target.name}: its API does not answer. See ./trireme status`, {
        cause,
      });
    });
  const cas = first.directory ? trustedCasOf(first.directory) : { api: target.login?.tls.ca ?? '', kubelet: undefined };
  const nowMs = world.time.now();
  const foreign = await foreignCertificate(nowMs);
  const relays = target.keeper?.kubeletPorts();
  const probes = {
    api: first.api,
    nowMs,
    relays,
    ca: cas.kubelet,
    foreign,
    withoutRights: schedulerCertificate(first),
  };
  const directoryOf = (name: string): string | undefined =>
    places.nodeDirectories.find((path) => basename(path) === name);
  const [members, nodeFacts, rights, objects, storedSecrets] = await Promise.all([
    Promise.all(places.members.map((member) => readMember(member, cas.api, foreign, nowMs))),
    Promise.all(nodeList.items.map((node) => readNode(node, directoryOf(node.metadata.name), probes))),
    readRights(client, nodeList.items[0]?.metadata.name),
    readObjects(client),
    readStoredSecrets(first.api),
  ]);
  // An EncryptionConfiguration holds keys.
  const keyFiles = members.flatMap(({ flags }) => flags?.['encryption-provider-config'] ?? []).filter(isAbsolute);
  return {
    files: first.directory ? [...filesOf(target, places), ...factsOf('key', [...new Set(keyFiles)])] : undefined,
    owners: [0, process.getuid?.() ?? 0],
    members,
    nodes: nodeFacts,
    storedSecrets,
    podSecurity: await readPodSecurity(first.api, objects),
    rights,
    objects,
  };
}

function filesOf({ keeper, kubeconfig }: Target, { members, nodeDirectories }: ClusterPlaces): readonly FileFact[] {
  return [
    ...members.flatMap(({ directory }) => (directory ? memberFiles(directory) : [])),
    ...nodeDirectories.flatMap(nodeFiles),
    ...serviceUnits(),
    ...(keeper ? factsOf('administrator', [kubeconfig]) : []),
    ...(keeper ? below(dirname(keeper.adminFiles.key)).flatMap(credentialFacts) : []),
  ];
}

/** The CAs that a member trusts: for clients of the API, and for kubelets. */
function trustedCasOf(directory: string): { readonly api: string; readonly kubelet: readonly string[] } {
  const pki = join(directory, 'pki');
  const secrets = JSON.parse(readFileSync(join(pki, 'cluster-secrets.json'), 'utf8')) as {
    readonly ca: { readonly certificatePem: string };
  };
  const kubelets = below(pki).filter((path) => /kubelet-ca.*\.crt$/.test(path));
  const api = secrets.ca.certificatePem;
  return { api, kubelet: [api, ...kubelets.map((path) => readFileSync(path, 'utf8'))] };
}

async function foreignCertificate(nowMs: number): Promise<ClientCertificate> {
  const options = { subject: { commonName: 'security-check' }, validDays: 1, nowMs };
  const ca = await createCa({ ...options, subject: { commonName: 'security-check ca' } });
  const { certificatePem, privateKeyPem } = await issue(ca, { ...options, usages: ['client'] });
  return { cert: certificatePem, key: privateKeyPem };
}

function schedulerCertificate({ directory }: MemberPlace): ClientCertificate | undefined {
  if (!directory) return undefined;
  const [cert, key] = [join(directory, 'pki', 'scheduler.crt'), join(directory, 'pki', 'scheduler.key')];
  return existsSync(cert) && existsSync(key)
    ? { cert: readFileSync(cert, 'utf8'), key: readFileSync(key, 'utf8') }
    : undefined;
}

async function readRights(client: ApiClient, node: string | undefined): Promise<Rights> {
  const may = async (user: string, verb: string, resource: string, name?: string, groups: string[] = []) => {
    const resourceAttributes = { verb, resource, ...(name ? { name } : {}) };
    const { status } = await client.resource(subjectaccessreviews).create({
      apiVersion: 'authorization.k8s.io/v1',
      kind: 'SubjectAccessReview',
      metadata: { name: '' },
      spec: { user, groups: ['system:authenticated', ...groups], resourceAttributes },
    });
    return status?.allowed === true;
  };
  const stranger = 'security-check';
  const ofNode = async (name: string): Promise<Rights['node']> => ({
    readsItself: await may(`system:node:${name}`, 'get', 'nodes', name, ['system:nodes']),
    readsOtherSecrets: await may(`system:node:${name}`, 'get', 'secrets', 'security-check-absent', ['system:nodes']),
  });
  const [strangersReadSecrets, strangersCreatePods, nodeRights, rolesApply] = await Promise.all([
    may(stranger, 'get', 'secrets'),
    may(stranger, 'create', 'pods'),
    node === undefined ? undefined : ofNode(node),
    may('system:kube-scheduler', 'list', 'pods'),
  ]);
  return { strangersReadSecrets, strangersCreatePods, node: nodeRights, rolesApply };
}

/** Labels do not tell: the plugin can be off, and can have defaults and exemptions. A dry run does. */
async function readPodSecurity(api: HttpTransport, objects: ClusterObjects): Promise<SecurityFacts['podSecurity']> {
  const probe = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { generateName: 'security-check-' },
    spec: { hostPID: true, containers: [{ name: 'check', image: 'security-check' }] },
  };
  const found: SecurityFacts['podSecurity'][number][] = [];
  for (const namespace of new Set(objects.pods.map(({ metadata }) => metadata.namespace ?? ''))) {
    const answer = await observe(api, {
      method: 'POST',
      path: `/api/v1/namespaces/${namespace}/pods?dryRun=All`,
      body: probe,
    });
    const isRefused = answer?.status === 403 && answer.text.includes('violates PodSecurity');
    found.push({ namespace, isEnforced: isRefused || (answer?.status === 201 ? false : undefined) });
  }
  return found;
}

async function readObjects(client: ApiClient): Promise<ClusterObjects> {
  const all = async <T>(list: { listAll(): Promise<{ readonly items: readonly T[] }> }) => (await list.listAll()).items;
  return {
    clusterRoles: await all(client.resource(clusterroles)),
    clusterRoleBindings: await all(client.resource(clusterrolebindings)),
    roles: await all(client.resource(roles)),
    roleBindings: await all(client.resource(rolebindings)),
    pods: await all(client.resource(pods)),
    networkPolicies: await all(client.resource(networkpolicies)),
  };
}
