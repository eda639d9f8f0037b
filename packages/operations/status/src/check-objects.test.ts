import { createVirtualTime } from '@trireme/testkit';
import { expect, it, vi } from 'vitest';
import { checkObjects } from './check-objects.ts';

const silent = () => ({ request: vi.fn(() => new Promise<never>(() => {})), close: vi.fn() });
const nodes = (pods: number) => [{ name: 'a', ready: true, address: '', podCidr: '', pods }];

it.each([{ nodes: nodes(2001) }, { nodes: [], nodesProblem: 'no answer' }])(
  'sends no request for %j',
  async (facts) => {
    const transport = silent();
    expect(await checkObjects(transport, facts)).toEqual({ objectsProblem: expect.any(String) });
    expect(transport.request).not.toHaveBeenCalled();
  },
);

it('gives up on a silent server', async () => {
  const [transport, time] = [silent(), createVirtualTime(0)];
  const checked = checkObjects(transport, { nodes: nodes(1) }, time);
  await time.advance(8000);
  expect(await checked).toEqual({ objectsProblem: 'no result within 8s' });
  expect(transport.close).toHaveBeenCalled();
});
