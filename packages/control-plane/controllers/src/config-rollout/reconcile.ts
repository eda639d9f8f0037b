import { sha256 } from '@noble/hashes/sha2.js';
import { canonicalJson, objectKey, splitObjectKey } from '@trireme/api-machinery';
import {
  equalJson,
  fromBase64,
  fromUtf8,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  setOwn,
  toBase64,
  utf8,
} from '@trireme/base';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { configmaps, daemonsets, deployments, secrets, statefulsets } from '@trireme/schema/resources';
import type { DaemonSet, Deployment, StatefulSet } from '@trireme/schema/types/apps/v1';
import type { ConfigMap, Secret } from '@trireme/schema/types/core/v1';
import { createAction, deleteAction, eventAction, inOrder, targetOf, updateAction } from '../actions.ts';
import { type Action, type Controller, nothing, type Plan, type View, watchFacts, watchOf } from '../controller.ts';
import { invalidOptInEvents, optsIn } from '../workload/opt-in.ts';
import { type ConfigUse, configUses } from './config-uses.ts';

/**
 * A digest allows guessing a weak password, so the digests of a workload are in a Secret and not on the workload. There they also
 * survive `kubectl replace` and `kubectl rollout undo`, which overwrite annotations.
 */
const digestsType = 'trireme.dev/config-digests';

type Workload = Deployment | StatefulSet | DaemonSet;

const annotation = 'trireme.dev/roll-on-config-change';
/** On the pod template. It names versions, so a plan that a new leader repeats starts no second rollout. */
const causeAnnotation = 'trireme.dev/config-change';
const workloadRefs: readonly ResourceRef<Workload>[] = [deployments, statefulsets, daemonsets];

/** Rolls a workload when a ConfigMap or Secret that it uses changes. Keys are 'deployments:namespace/name'. */
export function createConfigRolloutController(): Controller {
  return {
    name: 'config-rollout',
    reads: [...workloadRefs, configmaps, secrets],
    watches: [
      ...workloadRefs.map((ref) =>
        watchFacts(
          ref,
          ({ metadata }) => [metadata.annotations?.[annotation], metadata.generation],
          (workload, view) =>
            workload.metadata.annotations?.[annotation] !== undefined || storedDigests(workload, view)
              ? [keyOf(ref, workload)]
              : [],
        ),
      ),
      watchOf(configmaps, (source, view) => keysOfUsers('ConfigMap', source, view)),
      watchOf(secrets, (source, view) => keysOfUsers('Secret', source, view)),
    ],
    reconcile: reconcileConfigRollout,
  };
}

function keyOf(ref: ResourceRef<Workload>, workload: Workload): string {
  return `${ref.resource}:${objectKey(workload)}`;
}

function keysOfUsers(kind: ConfigUse['kind'], { metadata }: ConfigMap | Secret, view: View): readonly string[] {
  const isUser = (workload: Workload): boolean =>
    optsIn(workload, annotation) &&
    (digestsName(workload) === metadata.name ||
      configUses(workload.spec.template.spec).some((use) => use.kind === kind && use.name === metadata.name));
  return workloadRefs.flatMap((ref) =>
    view
      .list(ref, metadata.namespace)
      .filter(isUser)
      .map((workload) => keyOf(ref, workload)),
  );
}

function storedDigests(workload: Workload, view: View): Secret | undefined {
  return view.get(secrets, digestsName(workload), workload.metadata.namespace);
}

function reconcileConfigRollout(key: string, view: View): Plan {
  const [resource, path = ''] = key.split(':');
  const { name, namespace } = splitObjectKey(path);
  const ref = workloadRefs.find((each) => each.resource === resource);
  const workload = ref && view.get(ref, name, namespace);
  if (!workload || workload.metadata.deletionTimestamp) return nothing;
  const stored = storedDigests(workload, view);
  if (!optsIn(workload, annotation)) {
    const removal: readonly Action[] = stored ? [deleteAction(secrets, stored)] : [];
    return { actions: [...invalidOptInEvents(workload, annotation), ...removal] };
  }
  const known = readDigests(stored);
  const { digests, changed } = compare(workload, known, view);
  if (equalJson(digests, known)) return nothing;
  const data = digestsData(digests);
  const store = stored
    ? updateAction(secrets, { ...stored, data })
    : createAction(secrets, { ...emptyDigests(ref, workload), data });
  return {
    // The digests come last: if the rollout is refused, the change is found again.
    actions: inOrder([...rollActions(ref, workload, changed), store]),
    onFailure: (failures) =>
      failures
        .filter(({ reason }) => reason !== 'Conflict' && reason !== 'AlreadyExists')
        .map(({ message }) =>
          eventAction(workload, 'Warning', 'FailedConfigRollout', `Cannot follow configuration changes: ${message}`),
        ),
  };
}

/** `changed` has the resource version of each changed object, by 'Secret db'. */
function compare(
  { metadata, spec }: Workload,
  known: JsonObject,
  view: View,
): { readonly digests: JsonObject; readonly changed: ReadonlyMap<string, string> } {
  const digests: Record<string, JsonValue> = {};
  const changed = new Map<string, string>();
  for (const use of configUses(spec.template.spec)) {
    const source = view.get<ConfigMap | Secret>(
      use.kind === 'Secret' ? secrets : configmaps,
      use.name,
      metadata.namespace,
    );
    const id = `${use.kind}/${use.name}/${use.key ?? '*'}`;
    const before = known[id];
    // A deleted object keeps its digest, so creating it again with the same content rolls nothing.
    const digest = (source ? digestOf(use, source) : undefined) ?? before ?? digestOf(use, source);
    if (digest === undefined) continue;
    setOwn(digests, id, digest);
    // A use without an earlier digest comes with a new template or a new annotation, or its pods could not start yet.
    if (before !== undefined && before !== digest)
      changed.set(`${use.kind} ${use.name}`, source?.metadata.resourceVersion ?? '');
  }
  return { digests, changed };
}

function rollActions(
  ref: ResourceRef<Workload>,
  workload: Workload,
  changed: ReadonlyMap<string, string>,
): readonly Action[] {
  const cause = [...changed].map(([source, version]) => `${source} at version ${version}`).join(', ');
  if (changed.size === 0 || workload.spec.template.metadata?.annotations?.[causeAnnotation] === cause) return [];
  const patch = { spec: { template: { metadata: { annotations: { [causeAnnotation]: cause } } } } };
  const message = `Updated the pod template because ${[...changed.keys()].join(' and ')} changed`;
  return [
    { type: 'patch', ref, target: targetOf(workload), patch },
    eventAction(workload, 'Normal', 'ConfigChanged', message),
  ];
}

function emptyDigests({ kind }: ResourceRef<Workload>, workload: Workload): Secret {
  const { name, namespace, uid = '' } = workload.metadata;
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: digestsName(workload), namespace, ownerReferences: [{ apiVersion: 'apps/v1', kind, name, uid }] },
    type: digestsType,
  };
}

function digestsName({ metadata }: ApiObject): string {
  return `config-digests-${metadata.uid}`;
}

/** Undefined if a pod cannot start with this state: a required object or key is missing. */
function digestOf({ key, optional }: ConfigUse, source: ConfigMap | Secret | undefined): string | undefined {
  const all = new Map(Object.entries({ ...source?.data, ...(source && 'binaryData' in source && source.binaryData) }));
  if (!optional && (!source || (key !== undefined && !all.has(key)))) return undefined;
  const used = [...all].filter(([name]) => key === undefined || name === key);
  return toBase64(sha256(utf8(canonicalJson(Object.fromEntries(used)))));
}

/** Damaged digests count as absent, and are written again. */
function readDigests(secret: Secret | undefined): JsonObject {
  try {
    const digests: unknown = JSON.parse(fromUtf8(fromBase64(secret?.data?.digests ?? '') ?? new Uint8Array()));
    return isJsonObject(digests) ? digests : {};
  } catch {
    return {};
  }
}

function digestsData(digests: JsonObject): Readonly<Record<string, string>> {
  return { digests: toBase64(utf8(canonicalJson(digests))) };
}
