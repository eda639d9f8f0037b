import { resourcePath } from '@trireme/client/paths';
import { releaseOfObject, releaseType } from '@trireme/helm-releases';
import type { ApiObject } from '@trireme/schema';
import { CircleHelp, Maximize2, Minimize2, X } from 'lucide';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { read } from '../api/request.ts';
import { visibleText } from '../model/format.ts';
import type { Kind } from '../model/kinds.ts';
import { podsOf } from '../model/pods-of.ts';
import { verdictOf } from '../model/problems.ts';
import type { Target } from '../model/route.ts';
import { Empty, Failure, Loading } from '../parts/empty.tsx';
import { IconButton } from '../parts/icon.tsx';
import { KindIcon } from '../parts/kind-icon.tsx';
import { lazy } from '../parts/lazy.tsx';
import { ObjectLink } from '../parts/object-link.tsx';
import { Status } from '../parts/status.tsx';
import { Age } from '../parts/text.tsx';
import { freshness, hasHistory, kinds } from '../state/cluster.ts';
import { edits } from '../state/edits.ts';
import { atMs, go, href, route } from '../state/location.ts';
import { can } from '../state/rights.ts';
import { useKeys } from '../state/use-keys.ts';
import { useList } from '../state/use-lists.ts';
import { useLoad } from '../state/use-load.ts';
import { askWhy } from '../state/use-overview.ts';
import { maySeeUsage } from '../state/use-usage.ts';
import { ActionButtons, ActionMenu, useActions } from './actions.tsx';
import { Blamed } from './blamed.tsx';
import { Details, Facts } from './details.tsx';
import { Absent, History } from './history.tsx';
import { Logs } from './logs.tsx';
import { Relations } from './relations.tsx';
import { Unchecked, Why } from './why.tsx';

const Copies = lazy(async () => (await import('./copies.tsx')).Copies);
const Usage = lazy(async () => (await import('./usage.tsx')).Usage);
const Yaml = lazy(async () => (await import('./yaml.tsx')).Yaml);

const close = (): void => go({ open: undefined });

function tabsOf(object: ApiObject | undefined, namespace: string): readonly string[] {
  const hasPods = object && podsOf(object);
  const isNode = object?.kind === 'Node';
  return [
    'Overview',
    ...(hasPods && can('get', kinds.value.get('pods'), { namespace, subresource: 'log' }) ? ['Logs'] : []),
    ...((hasPods || isNode) && maySeeUsage(isNode ? 'nodes' : 'pods', namespace) ? ['Usage'] : []),
    ...(hasHistory.value ? ['History'] : []),
    ...(object ? ['YAML'] : []),
  ];
}

function OpenObject({ kind, target }: { readonly kind: Kind; readonly target: Target }) {
  const { namespace, name } = target;
  const [isWide, setWide] = useState(false);
  const heading = useRef<HTMLHeadingElement>(null);
  const list = useList(kind, { namespace, fieldSelector: `metadata.name=${name.replace(/[\\,=]/g, '\\$&')}` });
  const [row] = list.rows;
  const version = row?.object.metadata.resourceVersion;
  const whole = useLoad(
    row && 'object',
    (signal) => read<ApiObject>(resourcePath(kind, namespace, name), { atMs: atMs.value, signal }),
    version,
  );
  const { value: explanation, error: whyError } = useLoad(
    row && 'why',
    (signal) => askWhy(kind, target, { atMs: atMs.value, signal }),
    `${version} ${freshness.value}`,
  );
  const object = whole.value ?? row?.object;
  // After a step in time, the former object stays in view until the new one arrives. No action may start from it.
  const loaded = whole.value?.metadata.resourceVersion === version ? whole.value : undefined;
  const listed = row && 'spec' in row.object ? row.object : undefined;
  const actions = useActions(kind, list.isLoading ? undefined : (loaded ?? listed));
  const shell = actions.find(({ label }) => label === 'Shell');
  const { tab } = route.value;
  const tabs = tabsOf(object, namespace);
  const shown = tabs.find((each) => each.toLowerCase() === (tab === 'edit' ? 'yaml' : tab)) ?? 'Overview';
  const show = (next: string) => (): void => go({ tab: next }, 'replace');
  useKeys({
    Escape: tab !== 'edit' && close,
    o: show('overview'),
    l: show('logs'),
    u: show('usage'),
    h: show('history'),
    y: show('yaml'),
    e: show('edit'),
    s: shell?.run,
  });
  useEffect(() => {
    if (tab !== 'shell' || !shell) return;
    go({ tab: 'overview' }, 'replace');
    shell.run();
  });
  useLayoutEffect(() => heading.current?.focus(), []);
  const health = (explanation && verdictOf(explanation)) ?? row?.health;
  const lastWhole = useRef(whole.value);
  lastWhole.current = whole.value ?? lastWhole.current;
  const release = object && releaseOfObject(object);
  const content = () => {
    // An edit outlasts the deletion of its object, and a failure to read it.
    if (edits.drawer.value && lastWhole.current)
      return <Yaml kind={kind} object={lastWhole.current} mayEdit isEditing />;
    if (shown === 'History') return <History kind={kind} target={target} version={version} />;
    if (!row || !object)
      return list.error ? (
        <Failure error={list.error} />
      ) : list.isLoading ? (
        <Loading />
      ) : (
        <Absent kind={kind} target={target} />
      );
    if (shown === 'Logs') return <Logs object={object} />;
    if (shown === 'Usage') return <Usage object={object} />;
    if (shown === 'YAML' && !whole.value) return whole.error ? <Failure error={whole.error} /> : <Loading />;
    if (shown === 'YAML')
      return (
        <Yaml
          kind={kind}
          object={object}
          mayEdit={actions.some(({ label }) => label === 'Edit YAML')}
          isEditing={tab === 'edit'}
        />
      );
    return (
      // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it.
      <div class="sections" tabIndex={0}>
        {explanation && (explanation.state !== 'ok' || explanation.causes?.[0]) && (
          <Why explanation={explanation}>
            {hasHistory.value && atMs.value === undefined && (
              <Blamed kind={kind} object={object} explanation={explanation} />
            )}
          </Why>
        )}
        <Unchecked explanation={explanation} error={whyError} />
        {['persistentvolumes', 'persistentvolumeclaims'].includes(kind.key) && <Copies object={object} />}
        <Relations object={object} />
        <Facts row={row} definitions={list.definitions} />
        {whole.error && <p class="notice waiting">Some details may be missing: {whole.error.message}</p>}
        <Details object={object} />
      </div>
    );
  };
  return (
    <>
      <div class={`drawer-head ${isWide ? 'is-wide' : ''}`}>
        <div class="line">
          <span class="kind-badge">
            <KindIcon kind={kind.kind} />
          </span>
          <div class="grow">
            <h2 ref={heading} tabIndex={-1}>
              {visibleText(name)}
            </h2>
            <p class="line muted">
              <span class="clip">
                {kind.kind}
                {namespace && ` in ${namespace}`}
                {row && ' · '}
                {row && <Age ms={row.timeMs} suffix=" old" />}
              </span>
              <Status health={health} />
              {release && (
                <ObjectLink to={{ ...releaseType, ...release }} class="chip">
                  Helm: {release.name}
                </ObjectLink>
              )}
            </p>
          </div>
          <ActionMenu actions={actions} />
          <span class="wide-only">
            <IconButton
              of={isWide ? Minimize2 : Maximize2}
              label="Use the whole width"
              isPressed={isWide}
              onClick={() => setWide(!isWide)}
            />
          </span>
          <IconButton of={X} label="Close" onClick={close} />
        </div>
        <div class="actions">
          <ActionButtons actions={actions} />
        </div>
        <nav class="tabs" aria-label="Parts of the object">
          {tabs.map((each) => (
            <a key={each} href={href({ tab: each.toLowerCase() })} aria-current={each === shown || undefined}>
              {each}
            </a>
          ))}
        </nav>
      </div>
      {content()}
    </>
  );
}

/** The open object, beside the view. */
export function Drawer({ target }: { readonly target: Target }) {
  const kind = kinds.value.get(target.kind);
  if (kind) return <OpenObject kind={kind} target={target} />;
  return (
    <Empty icon={CircleHelp} title={`This cluster has no "${target.kind}"`}>
      <button type="button" class="button" onClick={close}>
        Close
      </button>
    </Empty>
  );
}
