import { isStatus, parseQuantity, quantityValue, semanticEqual, timeText } from '@trireme/api-machinery';
import { KeyedMutex } from '@trireme/async';
import { messageOf } from '@trireme/base';
import type { ApiClient } from '@trireme/client';
import type { Clock, Logger, NodeFiles, NodePrograms, Timers } from '@trireme/ports';
import { awaitsNodeResize, enforceSizeAnnotation, resizedStatus, sizeEnforcedCondition } from '@trireme/rules/volumes';
import type { PersistentVolume, PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import type { ObjectReader } from '../object-reader.ts';
import { reportClaimStatus } from './claim-growth.ts';
import { createProjectQuotas, type ProjectQuotas } from './project-quotas.ts';

/** Keeps the directories of the built-in provisioner to their size. A failure does not keep a pod from its volume. */
export interface ClaimLimits {
  /** Sets the limit, and reports it on the claim. Resolves to false if no later call can change the result while the volume is in use. */
  apply(claim: PersistentVolumeClaim, volume: PersistentVolume, path: string): Promise<boolean>;
  /** Removes the limit of a directory before it is deleted, so that the file system forgets its project. */
  release(path: string): Promise<void>;
}

export interface ClaimLimitsDeps {
  readonly client: ApiClient;
  readonly files: NodeFiles;
  readonly objects: Pick<ObjectReader, 'claim'>;
  /** Absent on a simulated node, which has no limits. */
  readonly programs?: NodePrograms | undefined;
  readonly time: Clock & Timers;
  readonly logger: Logger;
}

interface Verdict {
  readonly reason: 'ProjectQuota' | 'NotRequested' | 'NoProjectQuotas' | 'LargerThanDisk' | 'QuotaFailed';
  readonly message: string;
}

export function createClaimLimits(deps: ClaimLimitsDeps, nodeName: string): ClaimLimits {
  const { files, programs, time, logger } = deps;
  const quotas = programs && createProjectQuotas(files, programs);
  const mutex = new KeyedMutex();
  const warn = (what: string, path: string, error: unknown): void =>
    logger.log('warn', `${what} failed`, { path, error: messageOf(error) });

  return {
    async apply(claim, volume, path) {
      if (!quotas) return false;
      const verdict = await mutex.run(path, () => enforce(quotas, volume, path, nodeName));
      const report = async (latest: PersistentVolumeClaim | undefined): Promise<void> => {
        const status = latest && statusAfter(latest, volume, verdict, timeText(time.now()));
        if (status) await reportClaimStatus(deps, latest, status);
      };
      try {
        // A controller writes the condition Unused at about the same time.
        await report(claim).catch(async (error: unknown) => {
          if (!isStatus(error, 'Conflict')) throw error;
          const latest = await deps.objects.claim(claim.metadata.namespace ?? '', claim.metadata.name);
          const isSameRequest = latest?.metadata.uid === claim.metadata.uid && semanticEqual(latest?.spec, claim.spec);
          if (!isSameRequest) throw error;
          await report(latest);
        });
      } catch (error) {
        warn('reporting the limit of a volume', path, error);
        return true;
      }
      return verdict.reason !== 'NoProjectQuotas';
    },
    async release(path) {
      if (!quotas || !(await files.stat(path))) return;
      await mutex
        .run(path, () => quotas.set(path))
        .catch((error) => warn('removing the limit of a volume', path, error));
    },
  };
}

async function enforce(
  quotas: ProjectQuotas,
  { metadata, spec }: PersistentVolume,
  path: string,
  node: string,
): Promise<Verdict> {
  const size = metadata.annotations?.[enforceSizeAnnotation] === 'true' ? spec.capacity?.storage : undefined;
  try {
    const result = await quotas.set(path, size ? quantityValue(parseQuantity(size)) : undefined);
    switch (result.type) {
      case 'limited':
        return { reason: 'ProjectQuota', message: `Writes beyond ${size} fail.` };
      case 'unlimited':
        return {
          reason: 'NotRequested',
          message: `The volume ${metadata.name} lacks the annotation ${enforceSizeAnnotation}=true.`,
        };
      case 'too-large':
        return { reason: 'LargerThanDisk', message: `The disk of the node ${node} is not larger than ${size}.` };
      case 'no-quotas':
        return {
          reason: 'NoProjectQuotas',
          message: `The volume can fill ${result.mountPoint} (${result.fsType}) on the node ${node}. A limit needs XFS or ext4 with the mount option prjquota.`,
        };
    }
  } catch (error) {
    return { reason: 'QuotaFailed', message: `Setting the limit on the node ${node} failed: ${messageOf(error)}` };
  }
}

/** Undefined if the claim has this status already. After a failure, a resize stays pending. */
function statusAfter(
  claim: PersistentVolumeClaim,
  { spec }: PersistentVolume,
  { reason, message }: Verdict,
  now: string,
): PersistentVolumeClaim['status'] {
  const size = spec.capacity?.storage;
  const isResized = size !== undefined && awaitsNodeResize(claim) && reason !== 'QuotaFailed';
  const { conditions = [], ...rest } = isResized ? resizedStatus(claim, size) : (claim.status ?? {});
  const old = conditions.find(({ type }) => type === sizeEnforcedCondition);
  if (!isResized && old?.reason === reason && old.message === message) return undefined;
  const status = reason === 'ProjectQuota' ? 'True' : 'False';
  const lastTransitionTime = old?.status === status ? old.lastTransitionTime : now;
  const condition = { type: sizeEnforcedCondition, status, reason, message, lastTransitionTime };
  return { ...rest, conditions: [...conditions.filter((each) => each !== old), condition] };
}
