import { type Bytes, utf8 } from '@trireme/base';
import type { HttpResponse } from '@trireme/ports';
import type { Node } from '@trireme/schema/types/core/v1';
import { createVirtualTime } from '@trireme/testkit';
import { expect, it } from 'vitest';
import { askNode } from './ask-node.ts';

const never = new Promise<never>(() => undefined);
async function* silence(): AsyncGenerator<Bytes> {
  yield await never;
}
const answer = async (status: number, body: HttpResponse['body']) => ({ status, headers: {}, body });

it.each([
  ['is of an older release', 'True', () => answer(404, utf8('404 page not found\n')), 'its release keeps no usage'],
  ['is off', 'Unknown', () => never, 'it is down'],
  ['does not answer', 'True', () => never, 'within 5 seconds'],
  ['falls silent', 'True', () => answer(200, silence()), 'within 20 seconds'],
])('says that a node %s', async (_, status, request, message) => {
  const time = createVirtualTime();
  const conditions = [{ type: 'Ready', status }];
  const node: Node = { apiVersion: 'v1', kind: 'Node', metadata: { name: 'n' }, status: { conditions } };
  const asked = askNode({ time, dialNode: () => ({ request }) }, node, '/logRecords', new AbortController().signal);
  const refused = expect(asked.next()).rejects.toThrow(message);
  await time.settle();
  await time.advance(30_000);
  await refused;
});
