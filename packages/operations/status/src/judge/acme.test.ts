import { dayMs } from '@trireme/base';
import { expect, it } from 'vitest';
import type { ClusterFacts } from '../cluster-status.ts';
import { checkAcme } from './acme.ts';

const attempts = { count: 1, retryMs: dayMs, error: 'refused' };

it.each([
  [{ expiresMs: 9 * dayMs, dueMs: dayMs }, /^$/],
  [{ dueMs: 0 }, /^note .*being ordered: a\/tls/],
  [{ attempts }, /^warning .*a\/tls is missing: refused; the next attempt.*delete configmap/],
  [{ attempts, expiresMs: 9 * dayMs }, /^warning .*expires in 9 days: refused/],
  [{ expiresMs: -1, dueMs: -dayMs }, /^warning .*has expired: its order is overdue/],
])('judges the certificate %j', (more, expected) => {
  const acmeCertificates = [{ secret: 'a/tls', users: [], hosts: [], inputs: '', issuedMs: [], ...more }];
  const facts: ClusterFacts = { name: '', server: '', members: [], nodes: [], processes: [], acmeCertificates };
  expect(
    checkAcme(facts, 0)
      .map(({ level, message }) => `${level} ${message}`)
      .join(),
  ).toMatch(expected);
});
