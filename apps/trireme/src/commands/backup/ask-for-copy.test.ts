import { afterEach, expect, it, vi } from 'vitest';
import { askForCopy } from './ask-for-copy.ts';

const { isTTY } = process.stdin;
afterEach(() => void Object.assign(process.stdin, { isTTY }));

it('refuses without a terminal, with the volume, size and time of each copy, and its command', async () => {
  Object.assign(process.stdin, { isTTY: false });
  const printed = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  const candidates = [
    { id: 'bbbbbbbb22', takenAtMs: 60_000, volume: 'pvc-2', sizeBytes: 0, isEmpty: true, state: 'whole' },
    { id: 'aaaaaaaa11', takenAtMs: 0, volume: 'pvc-1', sizeBytes: 2048, isEmpty: false, state: 'whole' },
  ] as const;
  const question = { type: 'ask', claim: 'shop/data', why: 'why', candidates, presentVolume: 'pvc-2' } as const;
  await expect(askForCopy(question, ['--node', 'm2'])).rejects.toThrow(
    'backup restore-claim shop/data --snapshot aaaaaaaa --node m2',
  );
  expect(printed.mock.calls.join()).toMatch(
    /bbbbbbbb .* 0 B +pvc-2 \(present\) +empty\naaaaaaaa +1970-01-01T00:00:00Z .* 2.0 KiB +pvc-1 \(former\) +whole/,
  );
});
