import { readNodeIdentity } from '@trireme/agent';
import { messageOf } from '@trireme/base';
import { requestJson } from '@trireme/client';
import { probe } from '@trireme/membership/node';
import type { HttpTransport } from '@trireme/ports';
import { isNodeReady } from '@trireme/rules/nodes';
import type { Node } from '@trireme/schema/types/core/v1';
import { connect, createMemberSurvey, type SurveyedMember, type Target } from '@trireme/target';
import {
  nodeUpgradePath,
  type PartPlace,
  type PartState,
  type Role,
  upgradePath,
  versionOfKubelet,
  versionPath,
} from '@trireme/upgrade-api';
import { readPartState } from '@trireme/upgrade-api/node';
import type { ClusterView, Part } from '../../cluster-view.ts';
import { connectAsNode, timed } from '../api-requests.ts';

/** A cluster as an upgrade sees and reaches it. */
export interface ObservedCluster {
  observe(): Promise<ClusterView>;
  /** Undefined for a part on another machine. */
  placeOf(part: Part): PartPlace | undefined;
  /** The route for a part on another machine. */
  routeTo(part: Part): { readonly transport: HttpTransport; readonly path: string };
  /** A member that was ready in the last view, a new one if there is one. Undefined on a machine with only a node. */
  api(): HttpTransport | undefined;
  close(): Promise<void>;
}

const answerMs = 5000;

export function observeCluster(target: Target): ObservedCluster {
  const survey = createMemberSurvey(target, answerMs);
  const first = connect(target);
  let members: readonly SurveyedMember[] = [];
  let nodes: readonly Part[] = [];
  const api = (): HttpTransport => {
    const ready = members.filter(({ report }) => report?.ready);
    const chosen = ready.find(({ report }) => report?.version) ?? ready[0];
    return chosen ? survey.connect(chosen.url) : first;
  };
  const memberOf = ({ id }: Pick<Part, 'id'>) => members.find((member) => `member ${member.id}` === id);
  const placeOf = (part: Pick<Part, 'id' | 'role' | 'name'>): PartPlace | undefined => {
    const member = memberOf(part);
    if (!member)
      return placeOfPart(
        target,
        'node',
        target.nodes.find(({ name }) => name === part.name),
      );
    const own = target.members.find(({ id, name }) => (id === undefined ? name === member.name : id === member.id));
    const place = placeOfPart(target, 'member', own);
    return place && { ...place, url: member.url };
  };
  const routeTo = (part: Pick<Part, 'id' | 'name'>) => {
    const member = memberOf(part);
    return member
      ? { transport: survey.connect(member.url), path: upgradePath }
      : { transport: api(), path: nodeUpgradePath(part.name) };
  };
  const withState = async (part: Part): Promise<Part> => {
    const place = placeOf(part);
    if (place) return { ...part, isLocal: true, state: readPartState(place.directory) };
    const { transport, path } = routeTo(part);
    return {
      ...part,
      state: part.version === undefined ? undefined : await probe<PartState>(transport, path, answerMs),
    };
  };
  return {
    api,
    placeOf,
    routeTo,
    async observe() {
      members = await survey.ask();
      nodes = await listNodes(api(), nodes);
      const reports = members.flatMap(({ report }) => report ?? []);
      return {
        parts: await Promise.all([...members.map(partOfMember), ...nodes].map(withState)),
        format: reports.map(({ format }) => format).find(Boolean),
        isFinalized: reports.length > 0 && reports.every(({ isFinalized }) => isFinalized),
      };
    },
    async close() {
      await Promise.all([survey.close(), first.close?.()]);
    },
  };
}

/** The view from a machine with only a node, which has no administrator's credentials. It can change only itself. */
export function observeFromNode(directory: string): ObservedCluster {
  const { nodeName, endpoints = [] } = readNodeIdentity(directory) ?? {};
  const place: PartPlace = { role: 'node', directory };
  // Unlike a kubelet, the proxy may list nodes.
  const asProxy = connectAsNode(directory, 'proxyClient');
  const members = endpoints.map((url) => ({ url, transport: connectAsNode(directory, 'kubeletClient', [url]) }));
  let nodes: readonly Part[] = [];
  const partAt = async ({ url, transport }: (typeof members)[number]): Promise<Part> => {
    const { hostname: name } = new URL(url);
    const known = { id: url, role: 'member', name, address: name, isLocal: false } as const;
    const problem = await requestJson(transport, timed('GET', '/version')).then(
      () => undefined,
      () => 'does not answer',
    );
    const version = (await probe<{ readonly version: string }>(transport, versionPath, answerMs))?.version;
    return { ...known, problem, version, state: version === undefined ? undefined : { changes: [], installed: [] } };
  };
  return {
    api: () => undefined,
    placeOf: (part) => (part.role === 'node' && part.name === nodeName ? place : undefined),
    routeTo() {
      throw new Error('a node gives no orders to other machines. Run ./trireme upgrade on a server');
    },
    async observe() {
      nodes = await listNodes(asProxy, nodes);
      const own = (part: Part): Part =>
        part.name === nodeName ? { ...part, isLocal: true, state: readPartState(directory) } : part;
      return {
        parts: [...(await Promise.all(members.map(partAt))), ...nodes.map(own)],
        isFinalized: false,
        isLocalOnly: true,
      };
    },
    async close() {
      for (const transport of [asProxy, ...members.map((each) => each.transport)]) await transport.close?.();
    },
  };
}

function partOfMember({ id, name, url, isLearner, report }: SurveyedMember): Part {
  const problem = !report
    ? 'does not answer'
    : !report.ready
      ? 'is not ready'
      : report.leaderId === '0'
        ? 'knows no leader'
        : isLearner
          ? 'is still joining'
          : undefined;
  const roles = { isLeader: report?.leaderId === id, isVoter: !isLearner };
  return {
    id: `member ${id}`,
    role: 'member',
    name,
    address: new URL(url).hostname,
    version: report?.version,
    problem,
    isLocal: false,
    ...roles,
  };
}

/** If the list fails, the nodes are unhealthy, so that no step begins and none is forgotten. */
async function listNodes(transport: HttpTransport, before: readonly Part[]): Promise<readonly Part[]> {
  try {
    const { items } = await requestJson<{ readonly items: readonly Node[] }>(transport, timed('GET', '/api/v1/nodes'));
    return items.map((node) => ({
      id: `node ${node.metadata.name}`,
      role: 'node',
      name: node.metadata.name ?? '',
      address: node.status?.addresses?.find(({ type }) => type === 'InternalIP')?.address ?? '',
      version: versionOfKubelet(node.status?.nodeInfo?.kubeletVersion),
      problem: isNodeReady(node) ? undefined : 'is not Ready',
      isLocal: false,
    }));
  } catch (error) {
    const unknown: Part = { id: 'nodes', role: 'node', name: 'list', address: '', isLocal: false };
    return (before.length > 0 ? before : [unknown]).map((part) => ({
      ...part,
      problem: `cannot be read (${messageOf(error)})`,
    }));
  }
}

function placeOfPart(target: Target, role: Role, part: Target['nodes'][number] | undefined): PartPlace | undefined {
  const keeper = part?.process === undefined ? {} : { keeper: { clusterName: target.name, process: part.process } };
  return part && { role, directory: part.directory, ...keeper };
}
