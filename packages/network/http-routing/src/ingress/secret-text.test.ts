import { toBase64, utf8 } from '@trireme/base';
import { expect, it } from 'vitest';
import { secretText } from './secret-text.ts';

it('reads a file that begins with a byte order mark', () => {
  const secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'users' },
    data: { auth: toBase64(utf8('\ufeffada:hash\r\n')) },
  } as const;
  expect(secretText(secret, 'auth')).toBe('ada:hash\r\n');
});
