import { BadRequest } from '@trireme/membership';
import { json, type MemberRequest, type MemberRoute, readJson, text } from '@trireme/membership/host';
import type { HttpResponse, HttpTransport, Kv, StoreMember, Time } from '@trireme/ports';
import { type Goal, nodeUpgradePath, type PartPlace, upgradePath, upgradePaths, versionPath } from '../messages.ts';
import type { PowerGoal } from '../power-messages.ts';
import { newestFormat } from '../versions.ts';
import { finalizeFormat } from './cluster-format.ts';
import { createMachinePower } from './machine-power.ts';
import { startWorker } from './part-files.ts';
import { answerPartRequest, checksumHeader } from './part-routes.ts';

export interface UpgradeRouteDeps {
  readonly time: Time;
  readonly store: Pick<StoreMember, 'transferLeadership'> & { readonly kv: Kv };
  readonly version: string;
  readonly place: PartPlace;
  /** Connects to a kubelet as an administrator. */
  dialNode(nodeName: string): HttpTransport | Promise<HttpTransport>;
}

/** The routes of `messages.ts` at a member. */
export function memberUpgradeRoutes(deps: UpgradeRouteDeps): readonly MemberRoute[] {
  const { time, store, version, place } = deps;
  const power = createMachinePower('member');
  const post = (path: string, act: (request: MemberRequest) => Promise<unknown>): MemberRoute => ({
    method: 'POST',
    path,
    answer: (request) => act(request).then(() => json({})),
  });
  return [
    {
      method: 'GET',
      path: versionPath,
      access: 'everybody',
      answer: async ({ peer }) =>
        peer.certificate ? json({ version }) : text(403, 'only members and nodes of the cluster may read its version'),
    },
    post(upgradePaths.start, async (request) => {
      const goal = await readJson<Goal>(request);
      if (typeof goal.id !== 'string' || !(goal.timeoutMs > 0))
        throw new BadRequest('upgrade: the request needs an id and timeoutMs');
      request.note({ upgrade: goal.id, version: goal.version ?? 'previous' });
      startWorker(time, { type: 'drive', place, goal });
    }),
    post(upgradePaths.startPower, async (request) => {
      const goal = await readJson<PowerGoal>(request);
      const { id, type, machines, timeoutMs } = goal;
      if (
        typeof id !== 'string' ||
        !(timeoutMs > 0) ||
        !Array.isArray(machines) ||
        !['reboot', 'shutdown'].includes(type)
      )
        throw new BadRequest('the request needs an id, timeoutMs, machines, and the type reboot or shutdown');
      request.note({ [type]: id });
      startWorker(time, { type: 'power', place, goal });
    }),
    post(upgradePaths.handOver, () => store.transferLeadership()),
    post(upgradePaths.finalize, ({ note }) => {
      note({ format: newestFormat });
      return finalizeFormat(store.kv);
    }),
    { path: nodeUpgradePath(''), answer: (request) => passToNode(deps, request) },
    { path: upgradePath, answer: (request) => answerPartRequest({ time, power }, place, request) },
  ];
}

async function passToNode(
  { dialNode }: UpgradeRouteDeps,
  { method, path, headers, body, signal, note }: MemberRequest,
): Promise<HttpResponse> {
  const [, node, rest = ''] =
    /^([\w.-]+)(\/program|\/nodejs|\/machine)?$/.exec(path.slice(nodeUpgradePath('').length)) ?? [];
  if (node === undefined) return text(404, `no ${method} ${path}`);
  const sha256 = headers[checksumHeader];
  note({ node, sha256 });
  const passed = { method, path: upgradePath + rest, headers: sha256 ? { [checksumHeader]: sha256 } : {}, signal };
  const answer = await (await dialNode(node)).request({ ...passed, ...(method !== 'GET' && { body }) });
  return {
    status: answer.status,
    headers: { 'content-type': answer.headers['content-type'] ?? 'text/plain' },
    body: answer.body,
  };
}
