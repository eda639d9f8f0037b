import { toBase64, utf8 } from '@trireme/base';
import { expect, it } from 'vitest';
import { credentialsFor } from './pull-credentials.ts';

it('skips a pattern that would take minutes to read', () => {
  const auth = { username: 'a', password: 'b' };
  const auths = { [`${'['.repeat(500_000)}.test`]: auth, '*.test': auth };
  const data = { '.dockerconfigjson': toBase64(utf8(JSON.stringify({ auths }))) };
  expect(
    credentialsFor('a.test/b', [{ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'a' }, data }]),
  ).toHaveLength(1);
});
