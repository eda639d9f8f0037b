import { expect, it } from 'vitest';
import { createRecentLookups } from './recent-lookups.ts';

it('keeps only the latest names of the latest clients', () => {
  const lookups = createRecentLookups();
  for (let at = 0; at < 1000; at++) {
    lookups.add(`client ${at}`, 'db', 'NXDOMAIN', at);
    lookups.add('busy', `name-${at}`, 'NXDOMAIN', at);
  }
  expect(['client 0', 'client 999', 'busy'].map((client) => lookups.of(client).length)).toEqual([0, 1, 48]);
});
