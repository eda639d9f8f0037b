import { RetryLoop, TtlCache } from '@trireme/async';
import { type Bytes, messageOf } from '@trireme/base';
import { type EncryptedKey, type KeyService, randomUuid, type World } from '@trireme/ports';
import { checkEncryptedKey, type EncryptedObject, keyIdProblem } from './encrypted-object.ts';
import { type DataKey, type DataKeys, idOfKey } from './envelope-provider.ts';

const healthyMs = 60_000;
const retryMs = 10_000;
/** New values can be encrypted for this long after the last good answer of the service. */
const coastMs = 180_000;

/**
 * Encrypts data keys with a KMS v2 plugin. Asks for the plugin's status every minute, and takes a new data key when the
 * plugin has a new key. Stored values stay readable while the plugin is down, if their data keys were needed before.
 */
export function createServiceKeys(name: string, service: KeyService, deps: World): DataKeys {
  const { time, random, logger } = deps;
  const opened = new Map<string, Bytes>();
  const failures = new Map<string, string>();
  /** Many values share a data key, and so one call of the plugin. */
  const loading = new TtlCache<void>(time, () => 0);
  const started = Promise.withResolvers<void>();
  let current: DataKey | undefined;
  let expiresMs = 0;
  let version = '';
  let problem: string | undefined = 'it has not answered yet';

  const renew = async (keyId: string): Promise<void> => {
    if (current?.encrypted.keyId === keyId) return;
    const seed = random.bytes(32);
    const encrypted = await service.encrypt(seed, randomUuid(random));
    checkEncryptedKey(encrypted);
    if (encrypted.keyId !== keyId) throw new Error('failed to rotate DEK: status and encrypt name different keys');
    current = { seed, encrypted };
    opened.set(idOfKey(encrypted), seed);
  };
  const checks = new RetryLoop(time, {
    retry: { initialMs: retryMs, maxMs: retryMs },
    async run() {
      const startedMs = time.now();
      const status = await service.status();
      const problems = statusProblems(status, version);
      if (problems.length > 0) throw new Error(problems.join(', '));
      version = status.version;
      await renew(status.keyId);
      expiresMs = startedMs + coastMs;
      problem = undefined;
      started.resolve();
      return { afterMs: healthyMs };
    },
    onFailure(error) {
      problem = messageOf(error);
      logger.log('warn', 'the KMS plugin failed its health check', { name, error: problem });
      started.resolve();
    },
  });
  checks.wake();

  const fetch = async (id: string, key: EncryptedKey): Promise<void> => {
    try {
      opened.set(id, await service.decrypt(key, randomUuid(random)));
      failures.delete(id);
    } catch (error) {
      failures.set(id, messageOf(error));
    }
  };
  return {
    get writeKey() {
      return current?.encrypted.keyId ?? '';
    },
    started: started.promise,
    healthProblem: () => problem && `KMS plugin ${name}: ${problem}`,
    current() {
      if (!current) throw new Error('got unexpected nil transformer');
      if (time.now() <= expiresMs) return current;
      throw new Error(
        `encryptedDEKSource expired at ${new Date(expiresMs).toISOString()}: the KMS plugin ${name} fails`,
      );
    },
    load({ key }) {
      const id = idOfKey(key);
      return opened.has(id) ? undefined : loading.get(id, () => fetch(id, key));
    },
    open({ key }: EncryptedObject) {
      const id = idOfKey(key);
      const seed = opened.get(id);
      if (seed) return seed;
      throw new Error(`failed to decrypt DEK, error: ${failures.get(id) ?? 'it was not requested'}`);
    },
    close() {
      void checks.stop();
      service.close();
    },
  };
}

/** The faults of a plugin's status, with upstream's texts. `version` is that of its first status. */
function statusProblems(status: Awaited<ReturnType<KeyService['status']>>, version: string): readonly string[] {
  const keyProblem = keyIdProblem(status.keyId);
  return [
    ...(status.healthz === 'ok' ? [] : [`got unexpected healthz status: ${status.healthz}`]),
    ...(['v2', 'v2beta1'].includes(status.version) ? [] : [`expected KMSv2 API version v2, got ${status.version}`]),
    ...(version === '' || version === status.version
      ? []
      : [
          `KMSv2 API version should not change after the initial status response version ${version}, got ${status.version}`,
        ]),
    ...(keyProblem ? [`got invalid KMSv2 KeyID: ${keyProblem}`] : []),
  ];
}
