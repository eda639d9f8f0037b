import { fromUtf8, utf8 } from '@trireme/base';
import type { HttpTransport } from '@trireme/ports';
import { expect, it } from 'vitest';
import { isRefusal, requestJson } from './request-json.ts';

const answering = (status: number, text: string): HttpTransport => ({
  request: async () => ({ status, headers: {}, body: utf8(text) }),
});

it('sends and reads JSON', async () => {
  const echo: HttpTransport = {
    async request({ method, headers, body }) {
      const seen = [method, headers['content-type'], fromUtf8(body as Uint8Array)];
      return { status: 201, headers: {}, body: utf8(JSON.stringify(seen)) };
    },
  };
  const answer = await requestJson(echo, { method: 'POST', path: '/', body: { a: 1 } });
  expect(answer).toEqual(['POST', 'application/json', '{"a":1}']);
});

const denied = JSON.stringify({ kind: 'Status', reason: 'Invalid', code: 422, message: 'a policy denies it' });

it.each([
  [404, 'there is no node a\n', 'NotFound', 'there is no node a', true],
  [422, denied, 'Invalid', 'a policy denies it', true],
  [429, 'later', 'TooManyRequests', 'later', false],
  [503, 'no leader', 'ServiceUnavailable', 'no leader', false],
])('the error for status %i has the status, a code and the reason', async (status, text, code, reason, isFinal) => {
  const error = await requestJson(answering(status, text), { what: 'join', path: '/' }).catch((thrown) => thrown);
  const message = `join: the cluster answered ${status}: ${reason}`;
  expect(error).toMatchObject({ code, status: { code: status }, message });
  expect(isRefusal(error)).toBe(isFinal);
});

it('refuses an answer above the limit', async () => {
  const asked = requestJson(answering(200, '[1,2,3]'), { path: '/', limitBytes: 4 });
  await expect(asked).rejects.toMatchObject({ code: 'too-large' });
});
