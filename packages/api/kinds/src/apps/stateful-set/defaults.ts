import type { StatefulSet, StatefulSetSpec, StatefulSetUpdateStrategy } from '@trireme/schema/types/apps/v1';
import type { PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import { defaultClaim } from '../../core/persistent-volume-claim/defaults.ts';
import { chain, each, fill, fillAbsent, over } from '../../fill.ts';
import { defaultPodTemplate } from '../../pod-template/default-pod-spec.ts';

function defaultStrategy(strategy: StatefulSetUpdateStrategy): StatefulSetUpdateStrategy {
  // As upstream, a strategy that names its type gets no `rollingUpdate`.
  const typed = strategy.type ? strategy : fill(strategy, { type: 'RollingUpdate', rollingUpdate: {} });
  if (typed.type !== 'RollingUpdate') return typed;
  return over(typed, 'rollingUpdate', (rolling) => fillAbsent(rolling, { partition: 0, maxUnavailable: 1 }));
}

const claimType = { apiVersion: 'v1', kind: 'PersistentVolumeClaim' } as const;

/** A claim in a template also gets the type of the object that the controller creates from it, whatever type it names. */
const defaultTemplate = (claim: PersistentVolumeClaim): PersistentVolumeClaim =>
  defaultClaim(
    claim.apiVersion === claimType.apiVersion && claim.kind === claimType.kind ? claim : { ...claim, ...claimType },
  );

const defaultSpec = chain<StatefulSetSpec>(
  (spec) =>
    fill(spec, {
      replicas: 1,
      revisionHistoryLimit: 10,
      podManagementPolicy: 'OrderedReady',
      updateStrategy: {},
      persistentVolumeClaimRetentionPolicy: {},
    }),
  (spec) => over(spec, 'updateStrategy', defaultStrategy),
  (spec) =>
    over(spec, 'persistentVolumeClaimRetentionPolicy', (policy) =>
      fill(policy, { whenDeleted: 'Retain', whenScaled: 'Retain' }),
    ),
  (spec) => over(spec, 'template', defaultPodTemplate),
  (spec) => over(spec, 'volumeClaimTemplates', each(defaultTemplate)),
);

export const defaultStatefulSet = (set: StatefulSet): StatefulSet => over(set, 'spec', defaultSpec);
