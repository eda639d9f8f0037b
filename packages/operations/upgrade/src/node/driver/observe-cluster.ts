import { isRunning } from '@trireme/adapter-supervisor';
import { readNodeIdentity } from '@trireme/agent';
import { messageOf } from '@trireme/base';
import { requestJson } from '@trireme/client';
import { probe } from '@trireme/membership/node';
import type { HttpTransport } from '@trireme/ports';
import { isNodeReady } from '@trireme/rules/nodes';
import { claimOfVolume, replicaHealth, replicatedDriver } from '@trireme/rules/volumes';
import type { Node, PersistentVolume } from '@trireme/schema/types/core/v1';
import { connect, createMemberSurvey, type SurveyedMember, type Target } from '@trireme/target';
import {
  isForeignNode,
  type NodeJs,
  nodeUpgradePath,
  type PartPlace,
  type PartState,
  type Role,
  upgradePath,
  versionOfKubelet,
  versionPath,
} from '@trireme/upgrade-api';
import { readPartState } from '@trireme/upgrade-api/node';
import { type ClusterView, type Part, unlistedNodes } from '../../cluster-view.ts';
import { connectAsNode, timed } from '../api-requests.ts';
import { processOf } from '../job/running-process.ts';
import { nodeJsAt } from '../node-js.ts';

/** A cluster as an upgrade sees and reaches it. */
export interface ObservedCluster {
  observe(): Promise<ClusterView>;
  /** Undefined for a part on another machine. */
  placeOf(part: Pick<Part, 'id' | 'name'>): PartPlace | undefined;
  /** The route for a part on another machine. */
  routeTo(part: Pick<Part, 'id' | 'name'>): { readonly transport: HttpTransport; readonly path: string };
  /** A member that was ready in the last view, a new one if there is one. Undefined on a machine with only a node. */
  api(): HttpTransport | undefined;
  close(): Promise<void>;
}

const answerMs = 5000;

/**
 * The nodes in `skipped` are not asked, since each would cost the time for an answer. The state of a part on this machine comes from
 * its files, unless `asksLocalParts`.
 */
export function observeCluster(
  target: Target,
  skipped: readonly string[] = [],
  { asksLocalParts = false } = {},
): ObservedCluster {
  const survey = createMemberSurvey(target, answerMs);
  const first = connect(target);
  let members: readonly SurveyedMember[] = [];
  let nodes = noNodes;
  const localState = createLocalStateReader();
  const api = (): HttpTransport => {
    const ready = members.filter(({ report }) => report?.ready);
    const chosen = ready.find(({ report }) => report?.version) ?? ready[0];
    return chosen ? survey.connect(chosen.url) : first;
  };
  const memberOf = ({ id }: Pick<Part, 'id'>) => members.find((member) => `member ${member.id}` === id);
  const placeOf = (part: Pick<Part, 'id' | 'name'>): PartPlace | undefined => {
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
  const withState = async (listed: Part): Promise<Part> => {
    const place = placeOf(listed);
    const part = { ...listed, isLocal: place !== undefined };
    if (place && !asksLocalParts) return { ...part, state: localState(place) };
    if (part.version === undefined || (part.role === 'node' && skipped.includes(part.name))) return part;
    const { transport, path } = routeTo(part);
    return requestJson<PartState>(transport, { path, signal: AbortSignal.timeout(answerMs) }).then(
      (state) => ({ ...part, state }),
      (error) => ({ ...part, stateProblem: messageOf(error) }),
    );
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
        parts: await Promise.all([...members.map(partOfMember), ...nodes.parts].map(withState)),
        nodes: nodes.objects,
        foreignNodes: nodes.foreign,
        volumes: nodes.objects ? await listVolumes(api(), nodes.objects) : 'the nodes are unknown',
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
  let nodes = noNodes;
  const localState = createLocalStateReader();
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
    placeOf: (part) => (part.id === `node ${nodeName}` ? place : undefined),
    routeTo() {
      throw new Error('a node gives no orders to other machines. Run ./trireme upgrade on a server');
    },
    async observe() {
      nodes = await listNodes(asProxy, nodes);
      const own = (part: Part): Part =>
        part.name === nodeName ? { ...part, isLocal: true, state: localState(place) } : part;
      return {
        parts: [...(await Promise.all(members.map(partAt))), ...nodes.parts.map(own)],
        foreignNodes: nodes.foreign,
        isFinalized: false,
        isLocalOnly: true,
      };
    },
    async close() {
      for (const transport of [asProxy, ...members.map((each) => each.transport)]) await transport.close?.();
    },
  };
}

/** Reads the state of a part on this machine, whatever its release. The parts of `up` get the Node.js of the command. */
function createLocalStateReader(): (place: PartPlace) => PartState {
  const known = new Map<string, NodeJs | undefined>();
  return (place) => {
    const running = (place.keeper ? undefined : processOf(place)) ?? {};
    const key = `${running.pid} ${running.startMark}`;
    if (!known.has(key) && isRunning(running)) known.set(key, nodeJsAt(`/proc/${running.pid}/exe`));
    return { ...readPartState(place.directory), nodeJs: known.get(key) };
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
    revision: report?.revision,
    problem,
    isLocal: false,
    ...roles,
  };
}

interface ListedNodes {
  readonly parts: readonly Part[];
  readonly foreign: readonly string[];
  /** Absent if the last list has failed. */
  readonly objects?: readonly Node[];
}

const noNodes: ListedNodes = { parts: [], foreign: [] };

/** If the list fails, the nodes are unhealthy, so that no step begins and none is forgotten. */
async function listNodes(transport: HttpTransport, before: ListedNodes): Promise<ListedNodes> {
  try {
    const { items } = await requestJson<{ readonly items: readonly Node[] }>(transport, timed('GET', '/api/v1/nodes'));
    return {
      objects: items,
      parts: items.filter((node) => !isForeignNode(node)).map(partOfNode),
      foreign: items.filter(isForeignNode).map(({ metadata }) => metadata.name ?? ''),
    };
  } catch (error) {
    const unknown: Part = { id: unlistedNodes, role: 'node', name: 'list', address: '', isLocal: false };
    const problem = `cannot be read (${messageOf(error)})`;
    return {
      foreign: before.foreign,
      parts: (before.parts.length > 0 ? before.parts : [unknown]).map((part) => ({ ...part, problem })),
    };
  }
}

function listVolumes(transport: HttpTransport, nodes: readonly Node[]): Promise<NonNullable<ClusterView['volumes']>> {
  const request = timed('GET', `/api/v1/persistentvolumes?labelSelector=${replicatedDriver}`);
  const judged = (volume: PersistentVolume) => {
    const health = replicaHealth(volume, nodes);
    return health ? { ...health, name: volume.spec.claimRef ? claimOfVolume(volume) : volume.metadata.name } : [];
  };
  return requestJson<{ readonly items: readonly PersistentVolume[] }>(transport, request)
    .then(({ items }) => items.flatMap(judged))
    .catch(messageOf);
}

function partOfNode(node: Node): Part {
  return {
    id: `node ${node.metadata.name}`,
    role: 'node',
    name: node.metadata.name ?? '',
    address: node.status?.addresses?.find(({ type }) => type === 'InternalIP')?.address ?? '',
    version: versionOfKubelet(node.status?.nodeInfo?.kubeletVersion),
    problem: isNodeReady(node) ? undefined : 'is not Ready',
    isLocal: false,
  };
}

function placeOfPart(target: Target, role: Role, part: Target['nodes'][number] | undefined): PartPlace | undefined {
  const keeper = part?.process === undefined ? {} : { keeper: { clusterName: target.name, process: part.process } };
  return part && { role, directory: part.directory, ...keeper };
}
