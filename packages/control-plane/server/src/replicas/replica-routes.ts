import { json, type MemberRoute, readJson, text } from '@trireme/membership/host';
import { isReplicas, type ReplicaRequest, replicaConditions, replicasPath } from '@trireme/rules/volumes';
import { askingNode } from '../asking-node.ts';
import type { ReplicaArbiter } from './replica-arbiter.ts';

export function replicaRoutes(arbiter: ReplicaArbiter): readonly MemberRoute[] {
  const route = { path: replicasPath, access: 'everybody' } as const;
  const refuse = () => text(403, 'only nodes may ask for their copies of volumes');
  return [
    {
      ...route,
      method: 'GET',
      async answer({ peer }) {
        const node = askingNode(peer);
        return node === undefined ? refuse() : json(await arbiter.versions(node));
      },
    },
    {
      ...route,
      method: 'POST',
      async answer(request) {
        const node = askingNode(request.peer);
        if (node === undefined) return refuse();
        const body = await readJson<ReplicaRequest>(request);
        if (!isReport(body)) return text(400, 'the request is no report about a copy');
        request.note({ volume: body.volume, condition: body.report.condition });
        return json(await arbiter.report(node, body));
      },
    },
  ];
}

function isReport({ volume, known, report }: Partial<ReplicaRequest>): boolean {
  if (typeof volume !== 'string' || !report || (known && !isReplicas(known.record))) return false;
  const { condition, isPrimary, problem = '', syncedPercent = 0 } = report;
  const hasTypes = typeof isPrimary === 'boolean' && typeof problem === 'string' && typeof syncedPercent === 'number';
  return hasTypes && replicaConditions.includes(condition);
}
