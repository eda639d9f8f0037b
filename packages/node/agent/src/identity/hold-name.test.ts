import { StatusError, statusErrors } from '@trireme/api-machinery';
import { TaskGroup } from '@trireme/async';
import type { ApiClient } from '@trireme/client';
import { caAnnotation, nodeKeyAnnotation, removedStatus } from '@trireme/membership';
import { silentLogger } from '@trireme/ports';
import { createVirtualTime } from '@trireme/testkit';
import { beforeEach, expect, it } from 'vitest';
import { holdName } from './hold-name.ts';

/**
 * The key in the Node's annotation. 'unclaimed': the Node has no annotation; undefined: there is no Node; 'down': the API does
 * not answer. 'removed': it refuses the machine.
 */
let owner: string | undefined;
const resource = {
  async get() {
    if (owner === 'down') throw new Error('unreachable');
    if (owner === 'removed') throw new StatusError({ ...removedStatus, message: 'any words' });
    if (owner === 'removed by 0.3') throw statusErrors.unauthorized('this machine was removed from the cluster');
    if (owner === undefined) throw statusErrors.notFound({ group: '', resource: 'nodes' }, 'n1');
    return { metadata: { annotations: owner === 'unclaimed' ? {} : { [nodeKeyAnnotation]: owner } } };
  },
  async patch(_: unknown, { body }: { body: { metadata: { annotations: Record<string, string> } } }) {
    owner = body.metadata.annotations[nodeKeyAnnotation];
  },
};
const client = { resource: () => resource } as unknown as ApiClient;
const marks = { [nodeKeyAnnotation]: 'mine', [caAnnotation]: 'a' } as const;
const tasks = new TaskGroup((name) => expect.fail(name));
let time: ReturnType<typeof createVirtualTime>;
const hold = () => {
  const held = holdName({ client, time, logger: silentLogger, tasks }, 'n1', () => marks);
  const seen: string[] = [];
  held.confirmed.then(
    () => seen.push('confirmed'),
    (error) => seen.push(error.message),
  );
  void held.lost.then((error) => seen.push(error.message));
  return seen;
};

beforeEach(() => {
  time = createVirtualTime();
});

it.each([
  ['it owns', 'mine', 'mine'],
  ['has no owner', 'unclaimed', 'mine'],
  ['has no Node', undefined, undefined],
])('a machine may use a name that %s', async (_what, before, after) => {
  owner = before;
  const seen = hold();
  await time.settle();
  expect([seen, owner]).toEqual([['confirmed'], after]);
});

it('a machine cannot start as a node that another machine owns', async () => {
  owner = 'other';
  const seen = hold();
  await time.settle();
  expect(seen).toEqual([expect.stringContaining('the name "n1" was given to another machine')]);
  expect(owner).toBe('other');
});

it('waits for the API, and reports later that another machine has taken over the name', async () => {
  owner = 'down';
  const seen = hold();
  await time.advance(60_000);
  expect(seen).toEqual([]);
  owner = 'mine';
  await time.advance(1000);
  expect(seen).toEqual(['confirmed']);
  owner = 'other';
  await time.advance(11_000);
  expect(seen).toEqual(['confirmed', expect.stringContaining('another machine')]);
});

it.each(['removed', 'removed by 0.3'])('a machine that was %s learns how it can join again', async (state) => {
  owner = 'mine';
  const seen = hold();
  await time.settle();
  owner = state;
  await time.advance(11_000);
  expect(seen).toEqual(['confirmed', expect.stringContaining('print a new token')]);
});
