import { expect, it } from 'vitest';
import { eventually } from './eventually.ts';

it('asks until there is an answer, also after errors', async () => {
  const answers = [() => Promise.resolve(undefined), () => Promise.reject(new Error('refused')), async () => 0];
  expect(await eventually('an answer', async () => answers.shift()?.())).toBe(0);
});

it('fails after the given limit, with the last error', async () => {
  const cause = new Error('refused');
  await expect(eventually('an answer', () => Promise.reject(cause), 1)).rejects.toMatchObject({
    message: 'an answer: not within 1 ms',
    cause,
  });
});
