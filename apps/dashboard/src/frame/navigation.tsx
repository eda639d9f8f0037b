import { ChartNoAxesGantt, Cpu, House, type IconNode, KeyRound, LayoutGrid, ShipWheel } from 'lucide';
import { useMemo } from 'preact/hooks';
import { isTrouble } from '../model/health.ts';
import { isCustom, type Kind, sections, titleOf } from '../model/kinds.ts';
import { keyOfRow } from '../model/problems.ts';
import type { Summary } from '../model/summary.ts';
import { Icon } from '../parts/icon.tsx';
import { iconOfKind } from '../parts/kind-icon.tsx';
import { lazy } from '../parts/lazy.tsx';
import { hasHistory, kinds, session } from '../state/cluster.ts';
import { href, namespace, route, toView } from '../state/location.ts';
import { can } from '../state/rights.ts';
import type { Overview } from '../state/use-overview.ts';
import { maySeeControlPlane } from '../state/use-status.ts';

export const Clusters = lazy(async () => (await import('./clusters.tsx')).Clusters);

interface EntryProps {
  readonly view: string;
  readonly title: string;
  readonly icon: IconNode;
  readonly troubles?: number | undefined;
  readonly isUnknown?: boolean | undefined;
}

function Entry({ view, title, icon, troubles, isUnknown }: EntryProps) {
  return (
    <a href={href(toView(view))} aria-current={route.value.view === view ? 'page' : undefined}>
      <Icon of={icon} />
      <span class="clip">{title}</span>
      {isUnknown ? (
        <span class="badge unknown" title="Unknown">
          ?
        </span>
      ) : troubles ? (
        <span class="badge" title={`${troubles} in trouble`}>
          {troubles}
        </span>
      ) : null}
    </a>
  );
}

export function Logo() {
  return (
    <svg class="logo" viewBox="0 0 24 24" aria-hidden="true">
      <rect width="24" height="24" rx="6" />
      <path d="M12.5 4.5v8H18c-.5-3.5-2.5-6.5-5.5-8zM11 7c-2.2 1.2-3.7 3.2-4.2 5.5H11zM4.5 14h15c-.8 2.8-2.5 4.5-5 4.5h-5c-2.5 0-4.2-1.7-5-4.5z" />
    </svg>
  );
}

const mostCustomKinds = 8;

export function Navigation({ overview, summary }: { readonly overview: Overview; readonly summary: Summary }) {
  const { rows, verdicts } = overview;
  const troubles = useMemo(
    () =>
      Map.groupBy(
        new Set([...rows.filter(({ health }) => isTrouble(health)).map(keyOfRow), ...verdicts.keys()]),
        (key) => key.split('/', 1)[0],
      ),
    [rows, verdicts],
  );
  const entryOf = (kind: Kind | undefined, title?: string) =>
    kind && can('list', kind, { namespace: namespace.value })
      ? [
          <Entry
            key={kind.key}
            view={kind.key}
            title={title ?? titleOf(kind)}
            icon={iconOfKind(kind.kind)}
            troubles={troubles.get(kind.kind)?.length}
          />,
        ]
      : [];
  const custom = [...kinds.value.values()].filter(isCustom).slice(0, mostCustomKinds);
  const groups = [
    ...Object.entries(sections).map(
      ([name, keys]) => [name, keys.flatMap(([key, title]) => entryOf(kinds.value.get(key), title))] as const,
    ),
    ['Custom resources', custom.flatMap((kind) => entryOf(kind))] as const,
  ];
  return (
    <nav class="navigation" aria-label="Pages">
      <div class="brand">
        <Logo />
        <span class="clip" title="Cluster">
          {session.value?.cluster}
        </span>
        {session.value?.clusters && <Clusters />}
      </div>
      <div class="entries">
        <Entry view="home" title="Home" icon={House} troubles={summary.count} isUnknown={summary.level === 'unknown'} />
        {hasHistory.value && <Entry view="timeline" title="Timeline" icon={ChartNoAxesGantt} />}
        {can('list', kinds.value.get('secrets'), { namespace: namespace.value }) && (
          <Entry view="releases" title="Helm releases" icon={ShipWheel} />
        )}
        {maySeeControlPlane() && <Entry view="control-plane" title="Control plane" icon={Cpu} />}
        <Entry view="permissions" title="Permissions" icon={KeyRound} />
        <Entry view="kinds" title="All kinds" icon={LayoutGrid} />
        {groups.flatMap(([name, entries]) => (entries.length === 0 ? [] : [<p key={name}>{name}</p>, ...entries]))}
      </div>
    </nav>
  );
}
