import { counted } from '@trireme/base';
import {
  helmCommand,
  isPending,
  type Release,
  type RevisionContent,
  recordResources,
  recordSelector,
  releasesOf,
  releaseType,
  rollbackCommand,
  rollbackTarget,
} from '@trireme/helm-releases';
import { type ApiObject, apiVersionOf } from '@trireme/schema';
import { jobs, pods } from '@trireme/schema/resources';
import { explain } from '../explain.ts';
import { type Finding, failing, named, notFound, ok, waiting } from '../finding.ts';
import type { ExplainOptions } from '../inquiry.ts';
import { allResources, collect, get, listMetadata, type Reading } from '../reads.ts';
import { kubectlOn, present, titleOf } from '../wording.ts';

/** Twice helm's default --timeout. */
const patienceMs = 600_000;

const objectOf = ({ namespace, name }: Release): ApiObject => ({ ...releaseType, metadata: { namespace, name } });

/** Faults come first, and among them workloads: Services and claims often only repeat their trouble. */
const weightOf = ({ state, object }: Finding): number =>
  2 * Number(state === 'failing') + Number(/^(apps|batch)\//.test(object.apiVersion));

/** The state of each release, by the labels of its records. A scan explains their objects anyway. */
export function* releaseStates(namespace: string | undefined, nowMs: number): Reading<readonly Finding[]> {
  const records = yield* collect(Object.values(recordResources), function* (ref) {
    return (yield* listMetadata(ref, { namespace, labelSelector: recordSelector() })) ?? [];
  });
  return releasesOf(records).map((release) => stateOf(release, nowMs));
}

function stateOf(release: Release, nowMs: number): Finding {
  const { latest, namespace, name } = release;
  const { number, status, record, driver } = latest;
  const [object, target] = [objectOf(release), rollbackTarget(release)];
  const state = `is ${status} in revision ${number}`;
  if (status === 'deployed') return ok(object, 'Deployed', state);
  if (status === 'uninstalled') return ok(object, 'Uninstalled', `${state}, and Helm has kept its history`);
  if (!isPending(latest) && status !== 'uninstalling')
    return failing(object, 'ReleaseFailed', status === 'failed' ? `has failed in revision ${number}` : state, {
      next: `Correct the cause and upgrade again${target ? `, or return to revision ${target.number}` : ''}.`,
      command: target ? rollbackCommand(target) : helmCommand(latest, 'history'),
    });
  if (nowMs - latest.modifiedMs < patienceMs)
    return waiting(
      object,
      'ReleasePending',
      `${state}, which blocks other upgrades until helm ends or is rolled back`,
      {
        next: 'Wait for helm. If it was interrupted, roll the release back.',
      },
    );
  const message = `${state} for more than ten minutes, so Helm refuses all upgrades`;
  const stuck = (step: string, command: string): Finding =>
    failing(object, 'ReleaseStuck', message, {
      next: `If no helm runs any more, it was interrupted. ${step}`,
      command,
    });
  if (!isPending(latest))
    return stuck(
      `Finish the removal, or undo it with "trireme undelete release/${name}".`,
      helmCommand(latest, 'uninstall'),
    );
  if (target) return stuck(`Return to revision ${target.number}, then upgrade again.`, rollbackCommand(target));
  return stuck(
    'Delete this record, then run "helm upgrade --install". The objects stay.',
    kubectlOn(named(recordResources[driver], record.name, namespace), 'delete'),
  );
}

/** Explains a release by its state, its unfinished hooks and its objects. `content`: of its latest revision, if it could be read. */
export function* explainRelease(
  release: Release,
  content: RevisionContent | undefined,
  options: ExplainOptions,
): Reading<Finding> {
  const own = stateOf(release, options.nowMs);
  if (own.reason === 'Uninstalled' || (!content && own.state !== 'ok')) return own;
  if (!content) return waiting(objectOf(release), 'RecordUnread', `${own.message}, but its objects are unknown`);
  const served = yield* allResources();
  const isDeployed = own.state === 'ok';
  const hooks = isDeployed ? [] : openHooks(content);
  const ofHooks = hooks.flatMap(({ kind, name }) =>
    [jobs, pods].filter((ref) => ref.kind === kind).map((ref) => named(ref, name, release.namespace)),
  );
  const found = yield* collect([...ofHooks, ...content.objects], function* (wanted) {
    const ref = served.find(
      (each) => each.ref.kind === wanted.kind && apiVersionOf(each.ref) === wanted.apiVersion,
    )?.ref;
    if (!ref)
      return [
        failing(wanted, 'KindNotServed', `has the version ${wanted.apiVersion}, which the cluster does not serve`, {
          next: 'Helm cannot upgrade the release without it. Install its CustomResourceDefinition, or correct the record with the plugin mapkubeapis.',
        }),
      ];
    const [name, namespace] = [wanted.metadata.name, ref.namespaced ? wanted.metadata.namespace : undefined];
    const object = yield* get(ref, name, namespace);
    if (object !== 'absent') return object ? [yield* explain(object, { ...options, isScan: true })] : [];
    // An unfinished revision has not created all objects, and a finished Job may remove itself.
    if (!isDeployed || ref.kind === jobs.kind) return [];
    return [
      notFound(named(ref, name, namespace), {
        next: `Bring it back with "trireme undelete ${titleOf(wanted)}", or upgrade the release.`,
      }),
    ];
  });
  const causes = found.filter(({ state }) => state !== 'ok').toSorted((a, b) => weightOf(b) - weightOf(a));
  const details = [
    `chart ${content.chart}, ${counted(content.objects.length, 'object')}`,
    ...(isDeployed ? [] : failureNotes(content)),
  ];
  if (causes.length === 0) return { ...own, details };
  if (isDeployed)
    return waiting(objectOf(release), 'ObjectsAffected', `${own.message}, but has objects that are not in order`, {
      details,
      causes,
    });
  // Only the next steps of first causes are shown, and the state of the release needs its own.
  const isFailing = [own, ...causes].some(({ state }) => state === 'failing');
  return {
    ...own,
    state: isFailing ? 'failing' : 'waiting',
    details: [...details, ...present(own.command && own.next, own.command)],
    causes,
  };
}

const openHooks = ({ hooks }: RevisionContent) =>
  hooks.filter(({ phase }) => phase === 'Running' || phase === 'Failed');

/** What the record of a revision that is not deployed says about the cause. */
export function failureNotes(content: RevisionContent): readonly string[] {
  const open = openHooks(content);
  const isFor =
    (pattern: RegExp) =>
    ({ events }: (typeof open)[number]): boolean =>
      events.some((event) => pattern.test(event));
  const later =
    open.length > 0
      ? []
      : content.hooks.filter(isFor(/^post-(install|upgrade)/)).filter(({ phase }) => phase !== 'Succeeded');
  return present(
    content.description && `Helm says: ${content.description}`,
    ...open.map((hook) => `its hook ${titleOf(hook)} ${hook.phase === 'Failed' ? 'has failed' : 'has not finished'}`),
    open.some(isFor(/^pre-install/)) &&
      "a pre-install hook runs before Helm creates the chart's other objects, so it cannot use them",
    ...later.map((hook) => `its hook ${titleOf(hook)} has not run: with --wait, it runs only after all pods are ready`),
  );
}
