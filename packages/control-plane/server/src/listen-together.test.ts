import { createSystemTime, isPortFree } from '@trireme/adapter-system';
import { createCa } from '@trireme/pki';
import { silentLogger } from '@trireme/ports';
import { freePorts } from '@trireme/programs';
import { expect, it } from 'vitest';
import { listenTogether } from './listen-together.ts';

it('passes the shared port to the next member on a system without SO_REUSEPORT', async () => {
  const [port = 0] = await freePorts(1);
  const ca = await createCa({ subject: { commonName: 'test' }, validDays: 1, nowMs: Date.now() });
  const options = {
    handler: () => Promise.reject(new Error('no request is sent')),
    tls: { cert: ca.certificatePem, key: ca.privateKeyPem },
    logger: silentLogger,
    listen: [{ host: '127.0.0.1', port }],
  };
  const listen = () => listenTogether(createSystemTime(), options, false);
  const [first, second, third] = [await listen(), await listen(), await listen()];
  await third.close();
  await first.close();
  await expect.poll(() => isPortFree(port)).toBe(false);
  await second.close();
  expect(await isPortFree(port)).toBe(true);
});
