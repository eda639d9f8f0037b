import { bindingAnnotations, isReplicated, localPathProvisioner, replicatedDriver } from '@trireme/rules/volumes';
import { type ApiObject, isKind } from '@trireme/schema';
import {
  cronjobs,
  customresourcedefinitions,
  horizontalpodautoscalers,
  jobs,
  persistentvolumeclaims,
  persistentvolumes,
  pods,
  secrets,
} from '@trireme/schema/resources';
import { isWebhookConfiguration } from './copy/isolate.ts';
import { podChanges } from './difference/pod-changes.ts';
import { keyUses, managedKeys } from './key-uses.ts';
import type { Change } from './outcome.ts';
import { type ClusterSnapshot, objectsOf, resourceName } from './snapshot.ts';

/** One run of a change in a copy. */
export interface Trial {
  readonly real: ClusterSnapshot;
  readonly change: Change;
  readonly applied: readonly ApiObject[];
  /** The copy at rest before the change. */
  readonly before: ClusterSnapshot;
  readonly after: ClusterSnapshot;
  readonly isAtRest: boolean;
  /** The workloads whose pods keep being replaced. */
  readonly restless: readonly string[];
}

/** The limits of a copy that matter for this cluster and this change. */
export function unknownsOf({ real, change, applied, before, after, isAtRest, restless }: Trial): readonly string[] {
  const all = [...real.resources.flatMap(({ objects }) => objects), ...applied];
  const kinds = new Set(all.map(({ kind }) => kind));
  const specs = objectsOf(after, pods).map(({ spec }) => spec);
  const customKinds = all
    .filter((each) => isKind(each, customresourcedefinitions))
    .flatMap(({ spec }) => spec?.names?.kind ?? []);
  const provisioners = objectsOf(after, persistentvolumeclaims).flatMap(
    ({ metadata, spec }) => (!spec.volumeName && metadata.annotations?.[bindingAnnotations.storageProvisioner]) || [],
  );
  return [
    !isAtRest && 'The copy had not come to rest after an hour of its time. This is its state then.',
    about('These keep replacing their pods, so the answer shows only one moment of them', restless),
    about(
      'These change even without your change, and the difference begins after that',
      podChanges(real, before).pods.map(({ workload }) => workload),
    ),
    'No program runs: failing containers keep failing, and new images and templates are assumed to work.',
    'Scheduler and admission have their default settings. Among equally good nodes, the real choice can differ.',
    about(
      'These Secrets do not list their keys, and are assumed to have those that new pods use',
      applied.flatMap((object) => assumedSecretsOf(object, real)),
    ),
    applied.some(({ kind }) => kind === 'Ingress' || kind.endsWith('Route') || kind === 'Gateway') &&
      'Routes are compared by hosts, paths and backends. Classes, listeners, filters and annotations are not.',
    (change.kill?.length ?? 0) > 0 && 'The control plane is assumed to survive the loss of the nodes.',
    about('Could not be listed', real.unread.map(resourceName)),
    about(
      'Webhooks were not called',
      all.filter(isWebhookConfiguration).map(({ metadata }) => metadata.name),
    ),
    about(
      'No operator acts on',
      customKinds.filter((kind) => kinds.has(kind) && kind !== 'GatewayClass'),
    ),
    about(
      'New pods stay pending without their schedulers',
      specs.flatMap(({ schedulerName }) => schedulerName ?? []).filter((name) => name !== 'default-scheduler'),
    ),
    about(
      'New pods stay unready without their readiness gates',
      specs.flatMap(({ readinessGates = [] }) => readinessGates.map(({ conditionType }) => conditionType)),
    ),
    about(
      'Claims stay pending without their provisioners',
      provisioners.filter((name) => name !== localPathProvisioner && name !== replicatedDriver),
    ),
    objectsOf(real, persistentvolumes).some(isReplicated) &&
      'Replicated volumes keep their present copies: none catches up, and none is rebuilt.',
    objectsOf(real, persistentvolumes).some((volume) => volume.spec.csi && !isReplicated(volume)) &&
      'Volumes of storage drivers are assumed to attach at once.',
    specs.some(({ resourceClaims }) => resourceClaims?.length) &&
      'No driver of devices runs: added nodes have no devices, and no binding condition becomes true.',
    kinds.has(horizontalpodautoscalers.kind) &&
      'Autoscalers get no metrics, so they only keep their minimum and maximum.',
    (kinds.has(jobs.kind) || kinds.has(cronjobs.kind)) && 'Jobs do not finish, and CronJobs start no Jobs.',
  ].flatMap((sentence) => sentence || []);
}

function assumedSecretsOf(user: ApiObject, real: ClusterSnapshot): readonly string[] {
  const names = [...keyUses(user)].flatMap(({ kind, name, keys }) =>
    kind === 'Secret' && keys.length > 0 ? name : [],
  );
  return objectsOf(real, secrets)
    .filter((secret) => secret.metadata.namespace === user.metadata.namespace && !managedKeys(secret))
    .flatMap(({ metadata: { name } }) => (names.includes(name) ? name : []));
}

const mostNames = 5;

function about(sentence: string, names: readonly string[]): string | undefined {
  const distinct = [...new Set(names)];
  const more = distinct.length > mostNames ? ` and ${distinct.length - mostNames} more` : '';
  return distinct.length > 0 ? `${sentence}: ${distinct.slice(0, mostNames).join(', ')}${more}.` : undefined;
}
