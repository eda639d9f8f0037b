import { CodedError } from '@trireme/base';
import type { Node } from '@trireme/schema/types/core/v1';
import { type Target, withTransport } from '@trireme/target';
import { jsonOf, measure } from './measure.ts';

const timeoutMs = 15_000;

/** In the order of `status`. Throws 'no-answer'. */
export async function listNodes(target: Target): Promise<readonly Node[]> {
  const answer = await withTransport(target, (transport) => measure(transport, '/api/v1/nodes', timeoutMs));
  const items = jsonOf<{ readonly items?: readonly Node[] }>(answer)?.items;
  if (items) return items;
  const why = answer.problem ?? 'the answer is no list';
  throw new CodedError('no-answer', `list the nodes of ${target.name}: ${why}. See ./trireme status`);
}
