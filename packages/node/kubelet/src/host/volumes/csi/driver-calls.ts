import { fromBase64, fromUtf8, rethrowWithout } from '@trireme/base';
import type { Pod, SecretReference } from '@trireme/schema/types/core/v1';
import type { CSIDriver } from '@trireme/schema/types/storage/v1';
import type { ObjectReader } from '../../object-reader.ts';
import type { TokenSource } from '../token-source.ts';
import type { RegisteredDriver } from './driver-registry.ts';
import { capabilityOf, type DriverVolume, podInfo } from './driver-volume.ts';

type Strings = Readonly<Record<string, string>>;

/** A volume for a pod, with the driver that mounts it. */
export interface DriverTask {
  readonly pod: Pod;
  readonly volume: DriverVolume;
  readonly driver: RegisteredDriver;
  /** The cluster's settings for the driver, if there are any. */
  readonly settings: CSIDriver | undefined;
  /** The directory that the driver prepares for all pods; empty for a driver without that step. */
  readonly stagingTargetPath: string;
  /** From the attachment to the node. */
  readonly publishContext: Strings;
}

/** Calls drivers with the secrets, tokens and facts about the pod that they need. Errors quote no secret or token. */
export interface DriverCalls {
  stage(task: DriverTask): Promise<void>;
  publish(task: DriverTask, targetPath: string): Promise<void>;
  expand(task: DriverTask, volumePath: string, requiredBytes: number): Promise<void>;
}

export interface DriverCallsDeps {
  readonly objects: Pick<ObjectReader, 'secrets'>;
  readonly tokens: TokenSource;
}

const tokensKey = 'csi.storage.k8s.io/serviceAccount.tokens';

export function createDriverCalls({ objects, tokens }: DriverCallsDeps): DriverCalls {
  const secretOf = async (field: string, reference: SecretReference | undefined): Promise<Strings> => {
    if (!reference) return {};
    const { name = '', namespace = '' } = reference;
    const secret = (await objects.secrets(namespace, [name], 0)).get(name);
    if (!secret) throw new Error(`fetching ${field} ${namespace}/${name} failed: secrets "${name}" not found`);
    const entries = Object.entries(secret.data ?? {});
    return Object.fromEntries(entries.map(([key, text]) => [key, fromUtf8(fromBase64(text) ?? new Uint8Array(0))]));
  };

  /** Tokens of the pod's service account, as the settings of the driver demand them. */
  const tokensFor = ({ pod, settings }: DriverTask) =>
    Promise.all(
      (settings?.spec.tokenRequests ?? []).map(async (wish) => ({
        ...(await tokens.token(pod, wish)),
        audience: wish.audience,
      })),
    );

  const commonOf = ({ pod, volume, driver, stagingTargetPath }: DriverTask) => ({
    volumeId: volume.handle,
    stagingTargetPath,
    volumeCapability: capabilityOf(volume, driver.capabilities, pod.spec.securityContext?.fsGroup),
  });

  return {
    async stage(task) {
      const { volume, driver, publishContext } = task;
      const secrets = await secretOf('NodeStageSecretRef', volume.secrets.stage);
      await driver
        .stage({ ...commonOf(task), publishContext, secrets, volumeContext: volume.attributes })
        .catch(rethrowWithout(Object.values(secrets)));
    },
    async publish(task, targetPath) {
      const { pod, volume, driver, settings, publishContext } = task;
      const secrets = await secretOf('NodePublishSecretRef', volume.secrets.publish);
      const issued = await tokensFor(task);
      const byAudience = issued.map(({ audience, token, expirationTimestamp }) => [
        audience,
        { token, expirationTimestamp },
      ]);
      const tokenEntry = issued.length > 0 && { [tokensKey]: JSON.stringify(Object.fromEntries(byAudience)) };
      const areSecret = settings?.spec.serviceAccountTokenInSecrets ?? false;
      await driver
        .publish({
          ...commonOf(task),
          targetPath,
          publishContext,
          readonly: volume.readonly,
          secrets: { ...secrets, ...(areSecret && tokenEntry) },
          volumeContext: {
            ...volume.attributes,
            ...(settings?.spec.podInfoOnMount && podInfo(pod, volume)),
            ...(!areSecret && tokenEntry),
          },
        })
        .catch(rethrowWithout([...Object.values(secrets), ...issued.map(({ token }) => token)]));
    },
    async expand(task, volumePath, requiredBytes) {
      const secrets = await secretOf('NodeExpandSecretRef', task.volume.secrets.expand);
      await task.driver
        .expand({ ...commonOf(task), volumePath, requiredBytes, secrets })
        .catch(rethrowWithout(Object.values(secrets)));
    },
  };
}
