import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CodedError } from '@trireme/base';
import { type ApiClient, createApiClient } from '@trireme/client';
import type { HttpTransport } from '@trireme/ports';
import {
  clusterrolebindings,
  clusterroles,
  namespaces,
  nodes,
  pods,
  rolebindings,
  roles,
  serviceaccounts,
  subjectaccessreviews,
} from '@trireme/schema/resources';
import type { Node } from '@trireme/schema/types/core/v1';
import { getJson } from '../../../../local-cluster/admin-client.ts';
import type { LocalCluster } from '../../../../local-cluster/find-cluster.ts';
import { homeOf } from '../../../../local-cluster/home.ts';
import { readProcessTable } from '../../../../supervise/process-table.ts';
import { createSystemWorld } from '../../../../world.ts';
import { ask } from './ask.ts';
import { type ClusterPlaces, type MemberPlace, placesOf } from './cluster-places.ts';
import { below, credentialFacts, factsOf, memberFiles, nodeFiles, serviceUnits } from './file-facts.ts';
import { listenersOf } from './listeners.ts';
import { readMember, readStoredSecrets } from './member-facts.ts';
import { isSignedBy, readPort } from './port-facts.ts';
import type { ClusterObjects, KubeletSettings, NodeFacts, Rights, SecurityFacts } from './security-facts.ts';
import { timeoutMs } from './time-limit.ts';

/** Observes a running cluster, and changes nothing in it. */
export async function gatherFacts(cluster: LocalCluster): Promise<SecurityFacts> {
  const places = placesOf(cluster);
  const [first] = places.members;
  if (!first) throw new CodedError('no-member', `check ${cluster.clusterName}: no member is on this machine`);
  const client = createApiClient(first.api, createSystemWorld());
  const nodeList = await client
    .resource(nodes)
    .listAll()
    .catch((cause: unknown) => {
      throw new CodedError('no-answer', `check ${cluster.clusterName}: its API does not answer. See ./trireme status`, {
        cause,
      });
    });
  const authorities = authoritiesOf(first);
  const [members, nodeFacts, rights, objects, storedSecrets] = await Promise.all([
    Promise.all(places.members.map((member) => readMember(member, authorities.api))),
    Promise.all(nodeList.items.map((node) => readNode(first.api, node, authorities.kubelet))),
    readRights(client, nodeList.items[0]?.metadata.name),
    readObjects(client, first.api),
    first.etcd && readStoredSecrets(first.etcd),
  ]);
  return {
    files: filesOf(cluster, places),
    owners: [0, process.getuid?.() ?? 0],
    members,
    nodes: nodeFacts,
    listeners: [
      ...places.members.flatMap(({ directory }) =>
        listenersOf(readProcessTable(join(directory, 'run', 'server.json'))),
      ),
      ...places.nodeDirectories.flatMap((directory) =>
        listenersOf(readProcessTable(join(directory, 'run', 'agent.json'))),
      ),
    ],
    storedSecrets,
    rights,
    objects,
  };
}

function filesOf(cluster: LocalCluster, { members, nodeDirectories }: ClusterPlaces): SecurityFacts['files'] {
  const own = cluster.by === 'up' ? homeOf(cluster.clusterName) : undefined;
  return [
    ...members.flatMap(({ directory }) => memberFiles(directory)),
    ...nodeDirectories.flatMap(nodeFiles),
    ...serviceUnits(),
    ...(own ? factsOf('administrator', [own.adminKubeconfig]) : []),
    ...(own ? below(join(own.directory, 'etcd')).flatMap(credentialFacts) : []),
  ];
}

/** The authorities that a member trusts: for clients of the API, and for kubelets. */
function authoritiesOf({ directory }: MemberPlace): { readonly api: string; readonly kubelet: readonly string[] } {
  const pki = join(directory, 'pki');
  const secrets = JSON.parse(readFileSync(join(pki, 'cluster-secrets.json'), 'utf8')) as {
    readonly ca: { readonly certificatePem: string };
  };
  const kubelets = below(pki).filter((path) => /kubelet-ca.*\.crt$/.test(path));
  const api = secrets.ca.certificatePem;
  return { api, kubelet: [api, ...kubelets.map((path) => readFileSync(path, 'utf8'))] };
}

async function readNode(api: HttpTransport, { metadata, status }: Node, ca: readonly string[]): Promise<NodeFacts> {
  const { name } = metadata;
  const host = status?.addresses?.find(({ type }) => type === 'InternalIP')?.address;
  const port = status?.daemonEndpoints?.kubeletEndpoint?.Port;
  const address = host && port ? { host, port } : undefined;
  const [shown, portFacts, isVerified] = await Promise.all([
    getJson<{ readonly kubeletconfig: KubeletSettings }>(api, `/api/v1/nodes/${name}/proxy/configz`, timeoutMs),
    address && readPort(address, '/pods'),
    address && isSignedBy(address, ca),
  ]);
  return { name, configuration: shown?.kubeletconfig, port: portFacts, isVerified };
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
  const [strangersReadSecrets, strangersCreatePods, nodesReadThemselves, rolesApply] = await Promise.all([
    may(stranger, 'get', 'secrets'),
    may(stranger, 'create', 'pods'),
    node === undefined ? undefined : may(`system:node:${node}`, 'get', 'nodes', node, ['system:nodes']),
    may('system:kube-scheduler', 'list', 'pods'),
  ]);
  return { strangersReadSecrets, strangersCreatePods, nodesReadThemselves, rolesApply };
}

/** The server warns about kinds that no component acts on. */
async function enforcesPolicies(api: HttpTransport): Promise<boolean> {
  const probe = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { generateName: 'security-check-' },
    spec: { podSelector: {} },
  };
  const path = '/apis/networking.k8s.io/v1/namespaces/default/networkpolicies?dryRun=All';
  const answer = await ask(api, 'POST', path, {}, probe);
  return answer?.status === 201 && !answer.headers.warning;
}

async function readObjects(client: ApiClient, api: HttpTransport): Promise<ClusterObjects> {
  const all = async <T>(list: { listAll(): Promise<{ readonly items: readonly T[] }> }) => (await list.listAll()).items;
  const policies = await getJson<{ readonly items: readonly { readonly metadata: { readonly namespace: string } }[] }>(
    api,
    '/apis/networking.k8s.io/v1/networkpolicies',
    timeoutMs,
  );
  return {
    clusterRoles: await all(client.resource(clusterroles)),
    clusterRoleBindings: await all(client.resource(clusterrolebindings)),
    roles: await all(client.resource(roles)),
    roleBindings: await all(client.resource(rolebindings)),
    serviceAccounts: await all(client.resource(serviceaccounts)),
    namespaces: await all(client.resource(namespaces)),
    pods: await all(client.resource(pods)),
    networkPolicies: {
      areEnforced: await enforcesPolicies(api),
      namespaces: (policies?.items ?? []).map(({ metadata }) => metadata.namespace),
    },
  };
}
