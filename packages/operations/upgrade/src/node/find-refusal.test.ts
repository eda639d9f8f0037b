import { utf8 } from '@trireme/base';
import type { HttpRequest, HttpTransport } from '@trireme/ports';
import { expect, it } from 'vitest';
import { findRefusedCaller, findRefusedWrite } from './find-refusal.ts';

const goal = { id: 'run', timeoutMs: 1, allowsDowntime: false, allowsNoRollback: false };

/** It has no objects, and answers the other requests with this status. */
function apiThatAnswers(code: number, reason: string, message: string, requests: HttpRequest[] = []): HttpTransport {
  return {
    async request(request) {
      requests.push(request);
      const isRead = request.method === 'GET' && request.path.startsWith('/api/');
      const status = {
        kind: 'Status',
        apiVersion: 'v1',
        status: 'Failure',
        ...(isRead ? { code: 404, reason: 'NotFound' } : { code, reason }),
        message,
      };
      async function* body() {
        yield utf8(JSON.stringify(status));
      }
      return { status: status.code, headers: { 'content-type': 'application/json' }, body: body() };
    },
  };
}

it.each([
  [422, 'Invalid', "ValidatingAdmissionPolicy 'needs-team' denied request"],
  [400, 'BadRequest', 'admission webhook "labels.example" denied the request'],
  [500, 'InternalError', 'failed calling webhook "labels.example"'],
  [403, 'Forbidden', 'exceeded quota: few-objects'],
])('names the refusal %d of a write', async (code, reason, message) => {
  expect(await findRefusedWrite(apiThatAnswers(code, reason, message), goal)).toContain(message);
});

it.each([
  [201, ''],
  [409, 'AlreadyExists'],
  [503, 'ServiceUnavailable'],
])('leaves the answer %d to the driver, and stores nothing', async (code, reason) => {
  const requests: HttpRequest[] = [];
  expect(await findRefusedWrite(apiThatAnswers(code, reason, '', requests), goal)).toBeUndefined();
  expect(requests.filter(({ method, path }) => method !== 'GET' && !path.endsWith('?dryRun=All'))).toEqual([]);
});

it('names the refusal of a user who is no administrator', async () => {
  expect(await findRefusedCaller(apiThatAnswers(403, 'Forbidden', 'not for ann'))).toMatch(/not for ann.*kubeconfig/);
});
