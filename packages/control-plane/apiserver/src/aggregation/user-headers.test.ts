import { expect, it } from 'vitest';
import { valuesOf } from '../auth/identity-headers.ts';
import { userHeaders } from './user-headers.ts';

it('carries names in UTF-8, as servers in Go expect and send them', () => {
  const groups = ['\u7ba1\u7406', 'a\u010d\u010ab'];
  const headers = userHeaders({ name: 'Jos\xe9', groups });
  expect(headers['x-remote-user']).toBe('Jos\xc3\xa9');
  expect(valuesOf({ headers }, 'x-remote-group')).toEqual(groups);
  expect(valuesOf({ headers }, 'constructor')).toEqual([]);
});

it.each(['admin\n', 'ad\0min'])('does not pass the user %j off as another one', (name) => {
  expect(() => userHeaders({ name, groups: [] })).toThrow('invalid header field value');
});
