import { systemCiphers } from '@trireme/adapter-system';
import { utf8 } from '@trireme/base';
import { createFakeApi } from '@trireme/client/testing';
import { silentLogger } from '@trireme/ports';
import { createMemoryKv, createSeededRandom, createVirtualTime } from '@trireme/testkit';
import { expect, it } from 'vitest';
import { rotationPath } from '../../messages.ts';
import { createSecrets, systemPki } from '../../node/system-pki.ts';
import { holdSecrets } from '../secrets/held-secrets.ts';
import { changeSecrets } from '../secrets/shared-secrets.ts';
import { answerRotationRequest } from './rotation-routes.ts';

const random = createSeededRandom(1);
const [secrets, other] = await Promise.all([createSecrets('c', random, 0), createSecrets('c', random, 0)]);

it.each([
  ['service-account-key', 200],
  ['authorities', 409],
])('answers a rotation of %s with %d if the store has a newer CA than this member', async (subject, status) => {
  const time = createVirtualTime();
  const held = holdSecrets(secrets, () => undefined);
  const shared = { kv: createMemoryKv({ time }), held, cipher: systemCiphers.aesGcm, random };
  await changeSecrets(shared, (newest) => ({ ...newest, ca: other.ca }));
  const store = { isLeader: () => true, members: async () => [] };
  const client = createFakeApi({ time, random });
  const answer = await answerRotationRequest(
    { time, logger: silentLogger, store, client, shared, pki: systemPki, clusterName: 'c' },
    {
      method: 'POST',
      path: rotationPath,
      headers: {},
      body: utf8(JSON.stringify({ subject, overlapMs: 0 })),
      peer: { address: '10.0.0.1:1' },
      note: () => undefined,
    },
  );
  expect(answer.status).toBe(status);
});
