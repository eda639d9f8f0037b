import type { ApiObject } from '@trireme/schema';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import {
  ArchiveRestore,
  Ban,
  Ellipsis,
  type IconNode,
  LogOut,
  Pencil,
  RotateCw,
  Scaling,
  SquareTerminal,
  Trash,
  Undo2,
} from 'lucide';
import { Drain } from '../dialogs/drain.tsx';
import { Restore } from '../dialogs/restore.tsx';
import { Review } from '../dialogs/review.tsx';
import { RollBack } from '../dialogs/roll-back.tsx';
import { Scale } from '../dialogs/scale.tsx';
import { Several } from '../dialogs/several.tsx';
import type { Kind } from '../model/kinds.ts';
import { cordon, hasRollouts, restart } from '../model/operations.ts';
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

/** A shell in each container that runs, of the pod itself or of one pod of the workload. */
function useShells(object: ApiObject | undefined): readonly Action[] {
  const { namespace } = object?.metadata ?? {};
  const labelSelector = object && podsOf(object)?.labelSelector;
  const { rows } = useLists(labelSelector ? ['pods'] : [], { namespace, labelSelector });
  const running = (pod: Pod) => (pod.status?.containerStatuses ?? []).filter(({ state }) => state?.running);
  const candidates =
    object?.kind === 'Pod'
      ? [object]
      : rows
          .toSorted((a, b) => Number(b.health?.level === 'ok') - Number(a.health?.level === 'ok'))
          .map((row) => row.object);
  const pod = (candidates as Pod[]).find((each) => running(each).length > 0);
  const scope = { namespace, name: pod?.metadata.name, subresource: 'exec' };
  // A WebSocket starts as a GET, and newer servers ask for `create` too.
  if (!pod || !['get', 'create'].every((verb) => can(verb, kinds.value.get('pods'), scope))) return [];
  const main = pod.metadata.annotations?.['kubectl.kubernetes.io/default-container'] ?? pod.spec?.containers[0]?.name;
  return running(pod)
    .toSorted((a, b) => Number(b.name === main) - Number(a.name === main))
    .map(({ name }, at) => ({
      label: at === 0 ? 'Shell' : `Shell in ${name}`,
      icon: SquareTerminal,
      isInMenu: at > 0,
      run: () => openInDock({ type: 'shell', object: pod, container: name }),
    }));
}

function nodeActions(kind: Kind, node: Node): readonly (Action | false | undefined)[] {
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
  const shells = useShells(at === undefined ? object : undefined);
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
  const actions: readonly (Action | false | undefined)[] = [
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
    ...shells,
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
