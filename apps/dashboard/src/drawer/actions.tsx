import type { ApiObject } from '@trireme/schema';
import type { CronJob } from '@trireme/schema/types/batch/v1';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import {
  ArchiveRestore,
  Ban,
  Bug,
  Cable,
  CalendarClock,
  Ellipsis,
  type IconNode,
  LogOut,
  Pause,
  Pencil,
  Play,
  RotateCw,
  Scaling,
  SquareTerminal,
  Trash,
  Undo2,
} from 'lucide';
import { Debug, mayConnect, mayDebug } from '../dialogs/debug.tsx';
import { Drain } from '../dialogs/drain.tsx';
import { Forward } from '../dialogs/forward.tsx';
import { Restore } from '../dialogs/restore.tsx';
import { Review } from '../dialogs/review.tsx';
import { RollBack } from '../dialogs/roll-back.tsx';
import { RunJob } from '../dialogs/run-job.tsx';
import { Scale } from '../dialogs/scale.tsx';
import { Several } from '../dialogs/several.tsx';
import type { Kind } from '../model/kinds.ts';
import { cordon, hasRollouts, restart } from '../model/operations.ts';
import { suspend } from '../model/pod-operations.ts';
import { podsOf } from '../model/pods-of.ts';
import { Icon } from '../parts/icon.tsx';
import { Menu } from '../parts/menu.tsx';
import { kinds, serverNowMs } from '../state/cluster.ts';
import { atMs, go } from '../state/location.ts';
import { openInDock, showDialog } from '../state/overlays.ts';
import { can } from '../state/rights.ts';
import { useLists } from '../state/use-lists.ts';

export interface Action {
  readonly label: string;
  readonly icon: IconNode;
  readonly run: () => void;
  readonly isInMenu?: boolean;
}

type Offer = Action | false | undefined;

const running = ({ status = {} }: Pod) =>
  [status.containerStatuses, status.initContainerStatuses, status.ephemeralContainerStatuses]
    .flatMap((each) => each ?? [])
    .filter(({ state }) => state?.running);

/** The pod itself, or the best pod of a workload or a Service. It has started and has not ended. */
function usePod(object: ApiObject | undefined): Pod | undefined {
  const { namespace } = object?.metadata ?? {};
  const labelSelector = object && podsOf(object)?.labelSelector;
  const { rows } = useLists(labelSelector ? ['pods'] : [], { namespace, labelSelector });
  const healthyFirst = rows.toSorted((a, b) => Number(b.health?.level === 'ok') - Number(a.health?.level === 'ok'));
  const pods = (object?.kind === 'Pod' ? [object] : healthyFirst.map((row) => row.object)) as Pod[];
  return pods.find((pod) => running(pod).length > 0) ?? pods.find(({ status }) => status?.phase === 'Running');
}

function podActions(kind: Kind, object: ApiObject, pod: Pod): readonly Offer[] {
  const { namespace, name, annotations } = pod.metadata;
  const main = annotations?.['kubectl.kubernetes.io/default-container'] ?? pod.spec.containers[0]?.name ?? '';
  const shells = (mayConnect(pod, 'exec') ? running(pod) : [])
    .toSorted((a, b) => Number(b.name === main) - Number(a.name === main))
    .map(({ name: container }, at) => ({
      label: at === 0 ? 'Shell' : `Shell in ${container}`,
      icon: SquareTerminal,
      isInMenu: at > 0,
      run: () => openInDock({ type: 'shell', object: pod, container }),
    }));
  return [
    ...shells,
    can('create', kinds.value.get('pods'), { namespace, name, subresource: 'portforward' }) && {
      label: 'Forward a port',
      icon: Cable,
      isInMenu: !['pods', 'services'].includes(kind.key),
      run: () => showDialog(<Forward kind={kind} object={object} pod={pod} />),
    },
    mayDebug(pod) && {
      label: 'Debug',
      icon: Bug,
      isInMenu: kind.key !== 'pods',
      run: () => showDialog(<Debug pod={pod} container={main} />),
    },
  ];
}

function cronJobActions(kind: Kind, cronJob: CronJob): readonly Offer[] {
  const { namespace, name } = cronJob.metadata;
  const [verb, done, note] = cronJob.spec.suspend
    ? ['Resume', 'Resumed', 'The last run that was missed starts at once, unless its starting deadline has passed.']
    : ['Suspend', 'Suspended', 'Jobs that have started keep running.'];
  const operation = suspend(kind, cronJob, !cronJob.spec.suspend);
  return [
    can('create', kinds.value.get('jobs.batch'), { namespace }) && {
      label: 'Run now',
      icon: Play,
      run: () => showDialog(<RunJob cronJob={cronJob} />),
    },
    can('patch', kind, { namespace, name }) && {
      label: verb,
      icon: cronJob.spec.suspend ? CalendarClock : Pause,
      run: () =>
        showDialog(
          <Review
            title={`${verb} ${name}`}
            verb={verb}
            done={`${done} ${name}`}
            before={cronJob}
            operation={operation}
            note={note}
          />,
        ),
    },
  ];
}

function nodeActions(kind: Kind, node: Node): readonly Offer[] {
  const { name } = node.metadata;
  const verb = node.spec?.unschedulable ? 'Uncordon' : 'Cordon';
  const operation = cordon(kind, node, verb === 'Cordon');
  const pods = kinds.value.get('pods');
  return [
    {
      label: verb,
      icon: Ban,
      run: () =>
        showDialog(
          <Review
            title={`${verb} ${name}`}
            verb={verb}
            done={`${verb}ed ${name}`}
            before={node}
            operation={operation}
          />,
        ),
    },
    can('list', pods) &&
      can('create', pods, { subresource: 'eviction' }) && {
        label: 'Drain',
        icon: LogOut,
        run: () => showDialog(<Drain kind={kind} node={node} />),
      },
  ];
}

/** What the user may do with an object. In the past, that is only to restore it. */
export function useActions(kind: Kind, object: ApiObject | undefined): readonly Action[] {
  const at = atMs.value;
  const pod = usePod(at === undefined ? object : undefined);
  if (!object) return [];
  const { namespace, name } = object.metadata;
  const may = (verb: string, subresource?: string) =>
    kind.verbs.includes(verb) &&
    can(verb, kind, { namespace, name: verb === 'create' ? undefined : name, subresource });
  if (at !== undefined)
    return may('create') && may('update') && kind.key !== 'events'
      ? [
          {
            label: 'Restore',
            icon: ArchiveRestore,
            run: () => showDialog(<Restore kind={kind} object={object} atMs={at} />),
          },
        ]
      : [];
  const isRolled = hasRollouts(kind) && may('patch');
  const revisions = kinds.value.get(kind.kind === 'Deployment' ? 'replicasets.apps' : 'controllerrevisions.apps');
  const actions: readonly Offer[] = [
    kind.isScalable &&
      may('get', 'scale') &&
      may('patch', 'scale') && {
        label: 'Scale',
        icon: Scaling,
        run: () => showDialog(<Scale kind={kind} object={object} />),
      },
    isRolled && {
      label: 'Restart',
      icon: RotateCw,
      run: () =>
        showDialog(
          <Review
            title={`Restart ${name}`}
            verb="Restart"
            done={`Restarting ${name}`}
            before={object}
            operation={restart(kind, object, serverNowMs())}
            note="Its pods are replaced as in a rollout."
          />,
        ),
    },
    isRolled &&
      can('list', revisions, { namespace }) && {
        label: 'Roll back',
        icon: Undo2,
        run: () => showDialog(<RollBack kind={kind} revisionKind={revisions} object={object} />),
      },
    ...(kind.key === 'nodes' && may('patch') ? nodeActions(kind, object as Node) : []),
    ...(kind.key === 'cronjobs.batch' ? cronJobActions(kind, object as CronJob) : []),
    ...(pod ? podActions(kind, object, pod) : []),
    may('update') && { label: 'Edit YAML', icon: Pencil, isInMenu: true, run: () => go({ tab: 'edit' }, 'replace') },
    may('delete') && {
      label: 'Delete',
      icon: Trash,
      isInMenu: true,
      run: () => showDialog(<Several action="delete" kind={kind} objects={[object]} />),
    },
  ];
  return actions.filter((action) => typeof action === 'object');
}

export function ActionButtons({ actions }: { readonly actions: readonly Action[] }) {
  return actions
    .filter(({ isInMenu }) => !isInMenu)
    .map(({ label, icon, run }) => (
      <button type="button" key={label} class={`button ${label === 'Restore' ? 'past' : ''}`} onClick={run}>
        <Icon of={icon} />
        {label}
      </button>
    ));
}

export function ActionMenu({ actions }: { readonly actions: readonly Action[] }) {
  const inMenu = actions.filter(({ isInMenu }) => isInMenu);
  if (inMenu.length === 0) return null;
  return (
    <Menu label="More actions" button={<Icon of={Ellipsis} />}>
      {inMenu.map(({ label, icon, run }) => (
        <button type="button" key={label} class={label === 'Delete' ? 'destructive' : ''} onClick={run}>
          <Icon of={icon} />
          {label}
        </button>
      ))}
    </Menu>
  );
}
