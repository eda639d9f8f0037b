import { expect, it } from 'vitest';
import { canRunLastRelease, lastVersion, startLastRelease } from './last-release.ts';

it.runIf(canRunLastRelease())('one command upgrades the last release, and no write or container is lost', async () => {
  const { m1, versions, expectNothingLost } = await startLastRelease('e2e-upgrade');
  expect(await versions()).toEqual([expect.stringMatching(lastVersion)]);
  await m1.type('./trireme upgrade');
  expect(await versions()).toEqual([(await m1.type('./trireme version')).split(' ')[1]]);
  await expectNothingLost();
});
