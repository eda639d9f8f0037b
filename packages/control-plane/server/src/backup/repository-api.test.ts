import type { BackupKeeper } from '@trireme/backup-schedule/host';
import { CodedError, utf8 } from '@trireme/base';
import { BadRequest } from '@trireme/membership';
import type { MemberRequest } from '@trireme/membership/host';
import { expect, it } from 'vitest';
import { repositoryPaths, repositoryRoutes } from './repository-api.ts';

it.each([
  ['no-majority', false],
  ['wrong-password', true],
])('blames the request for the failure %s: %s', async (code, isBadRequest) => {
  const setRepository: BackupKeeper['setRepository'] = () => Promise.reject(new CodedError(code, 'it failed'));
  const route = repositoryRoutes({ setRepository } as BackupKeeper).find(({ path }) => path === repositoryPaths.set);
  const request: Partial<MemberRequest> = { headers: {}, body: utf8('{"url":"/nas"}'), note: () => undefined };
  const error = await route?.answer(request as MemberRequest).catch((thrown) => thrown);
  expect([error.message, error instanceof BadRequest]).toEqual(['it failed', isBadRequest]);
});
