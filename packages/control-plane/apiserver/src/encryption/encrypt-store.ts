import type { Metrics } from '@trireme/base/metrics';
import type { Ciphers, Kv, World } from '@trireme/ports';
import { prefixOfKey } from '../store/keys.ts';
import type { StoredObject } from '../store/stored-object.ts';
import type { ClusterKeyRing } from './cluster-keys.ts';
import type { ConnectKeyService } from './create-providers.ts';
import { createEncryptedKv, type EncryptedKv } from './encrypted-kv.ts';
import type { EncryptionConfiguration } from './encryption-configuration.ts';
import { createStoreEncryption, type StoreEncryption } from './store-encryption.ts';
import { createTransformationMetrics } from './transformation-metrics.ts';
import { originOf } from './value-origin.ts';

export interface EncryptionOptions {
  readonly ciphers: Ciphers;
  /** The keys that all members of the cluster share. Called whenever they are needed. */
  readonly ring: () => ClusterKeyRing;
  /** Called when no value needs the old key any more. */
  readonly dropOldKey?: ((kv: Kv) => Promise<void>) | undefined;
  /** The ids of all members of the store, in decimal. Each must have a key before it encrypts values. Absent: this member. */
  readonly memberIds?: (() => Promise<readonly string[]>) | undefined;
  /** Absent: the cluster's own keys encrypt Secrets. */
  readonly configuration?: EncryptionConfiguration | undefined;
  /** The path of the configuration's file, for /flagz. */
  readonly configurationFile?: string | undefined;
  /** Absent: the configuration cannot use KMS plugins. */
  readonly connectKeyService?: ConnectKeyService | undefined;
}

/** The store with encryption in front of it. */
export interface EncryptedStore extends StoreEncryption {
  readonly kv: EncryptedKv;
  readonly options: EncryptionOptions;
  /** True if the object would now be stored with another key, or the other way round: encrypted or not. */
  isOutdated(stored: StoredObject): boolean;
}

export interface EncryptStoreDeps extends World {
  readonly metrics: Metrics;
}

export function encryptStore(kv: Kv, options: EncryptionOptions, deps: EncryptStoreDeps): EncryptedStore {
  const { time, random, logger } = deps;
  const { ciphers, ring, configuration, connectKeyService } = options;
  const encryption = createStoreEncryption({
    kv,
    time,
    random,
    logger,
    ciphers,
    ring,
    configuration,
    connectKeyService,
  });
  const metrics = createTransformationMetrics(deps.metrics, time.monotonic);
  return Object.assign(encryption, {
    kv: createEncryptedKv(kv, { encryption, metrics, logger }),
    options,
    isOutdated({ key, raw }: StoredObject) {
      const [writer] = encryption.providersAt(prefixOfKey(key) ?? '');
      const origin = originOf(raw);
      if (origin?.type !== 'encrypted') return origin === undefined && writer?.prefix !== '';
      return origin.provider !== writer?.prefix || origin.key !== writer.writeKey;
    },
  });
}
