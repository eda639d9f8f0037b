import { Compass, History, WifiOff } from 'lucide';
import type { ComponentChildren } from 'preact';
import { useEffect, useErrorBoundary, useMemo, useState } from 'preact/hooks';
import { asRequestError } from '../api/request.ts';
import { showKeys, showPalette } from '../dialogs/show.tsx';
import { momentText, spanText } from '../model/format.ts';
import { titleOf } from '../model/kinds.ts';
import { targetKey } from '../model/route.ts';
import { type Summary, summarize } from '../model/summary.ts';
import { Empty, Failure } from '../parts/empty.tsx';
import { Icon } from '../parts/icon.tsx';
import { lazy } from '../parts/lazy.tsx';
import { Since } from '../parts/text.tsx';
import { discover, hasHistory, kinds, nowMs, refreshes, session } from '../state/cluster.ts';
import { isLost, lostMs } from '../state/connection.ts';
import { atMs, href, route, toView } from '../state/location.ts';
import { caution, dialog, dock, toast } from '../state/overlays.ts';
import { useKeys } from '../state/use-keys.ts';
import { useLoad } from '../state/use-load.ts';
import { type Overview, useOverview } from '../state/use-overview.ts';
import { useStatus } from '../state/use-status.ts';
import { Home } from '../views/home/home.tsx';
import { List } from '../views/list/list.tsx';
import { Footer } from './footer.tsx';
import { Navigation } from './navigation.tsx';
import { TimeBar } from './time-bar.tsx';
import { TopBar } from './top-bar.tsx';

const Drawer = lazy(async () => (await import('../drawer/drawer.tsx')).Drawer);
const Dock = lazy(async () => (await import('./dock.tsx')).Dock);
const Timeline = lazy(async () => (await import('../views/timeline.tsx')).Timeline);
const Permissions = lazy(async () => (await import('../views/permissions.tsx')).Permissions);
const Releases = lazy(async () => (await import('../views/releases/releases.tsx')).Releases);
const Compare = lazy(async () => (await import('../views/compare.tsx')).Compare);
const ControlPlane = lazy(async () => (await import('../views/control-plane.tsx')).ControlPlane);
const AllKinds = lazy(async () => (await import('../views/all-kinds.tsx')).AllKinds);

/** An object of an unexpected shape breaks only the view that shows it. */
function Guarded({ children }: { readonly children: ComponentChildren }) {
  const [error] = useErrorBoundary((thrown) => console.error(thrown));
  return error ? <Failure error={Object.assign(asRequestError(error), { code: 500 })} /> : children;
}

interface ViewProps {
  readonly overview: Overview;
  readonly status: ReturnType<typeof useStatus>;
  readonly summary: Summary;
}

function View({ overview, status, summary }: ViewProps) {
  const { view } = route.value;
  const kind = kinds.value.get(view);
  const title = kind ? titleOf(kind) : view.replace('-', ' ').replace(/^./, (first) => first.toUpperCase());
  useEffect(() => {
    document.title = `${title} · ${session.value?.cluster}`;
  }, [title]);
  // The overview changes far more often than a list needs to be drawn.
  const list = useMemo(
    () => kind && <List kind={kind} verdicts={overview.verdicts} scan={overview.scan} />,
    [kind, overview.scan],
  );
  if (list) return list;
  if (view === 'home') return <Home overview={overview} status={status} summary={summary} />;
  if (view === 'kinds') return <AllKinds />;
  if (view === 'control-plane') return <ControlPlane status={status} />;
  if (view === 'timeline' && hasHistory.value) return <Timeline />;
  if (view === 'permissions') return <Permissions />;
  if (view === 'releases') return <Releases />;
  if (view === 'compare' && hasHistory.value) return <Compare />;
  return (
    <Empty icon={Compass} title={`This cluster has no "${view}"`}>
      <a class="button" href={href(toView('kinds'))}>
        Show all kinds
      </a>
    </Empty>
  );
}

function Banner() {
  if (lostMs.value !== undefined)
    return (
      <p class="banner waiting">
        <Icon of={WifiOff} />
        <span>
          Disconnected. What you see is <Since ms={lostMs.value} /> old. Trying again…
        </span>
      </p>
    );
  if (atMs.value === undefined || route.value.view === 'compare') return null;
  return (
    <p class="past-label">
      <Icon of={History} />
      As it was at {momentText(atMs.value, nowMs.value)}, {spanText(nowMs.value - atMs.value)} ago · read-only
    </p>
  );
}

function Toasts() {
  const { text, isFailure, undo } = toast.value ?? {};
  return (
    <div class="toasts" role="status">
      {caution.value && (
        <div class="toast failure">
          Warning: {caution.value}
          <button
            type="button"
            onClick={() => {
              caution.value = undefined;
            }}
          >
            Close
          </button>
        </div>
      )}
      {text && (
        <div class={`toast ${isFailure ? 'failure' : ''}`}>
          {text}
          {undo && (
            <button type="button" onClick={undo}>
              Undo
            </button>
          )}
        </div>
      )}
    </div>
  );
}

export function Frame() {
  const overview = useOverview();
  const status = useStatus();
  const isPast = atMs.value !== undefined;
  const summary = summarize({ ...overview, status, isLost: isLost.value, isPast });
  const { view, open } = route.value;
  const [navigationFor, setNavigationFor] = useState<object>();
  const showsNavigation = navigationFor === route.value;
  const drawer = useMemo(() => open && <Drawer target={open} />, [open]);
  const [timeBar, footer] = useMemo(() => [<TimeBar key="time" />, <Footer key="keys" />], []);
  // Each list of the overview reports its progress, which changes neither of these.
  const navigation = useMemo(
    () => <Navigation overview={overview} summary={summary} />,
    [overview.rows, overview.scan, summary.sentence],
  );
  const topBar = useMemo(
    () => <TopBar onToggleNavigation={() => setNavigationFor(showsNavigation ? undefined : route.value)} />,
    [showsNavigation],
  );
  // New custom resources appear without a reload.
  useLoad('discovery', discover, refreshes.value);
  useKeys({ ':': showPalette, '?': showKeys });
  useEffect(() => {
    const onKey = (event: KeyboardEvent): void => {
      if (event.key !== 'k' || !(event.ctrlKey || event.metaKey) || event.defaultPrevented) return;
      event.preventDefault();
      showPalette();
    };
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  }, []);
  return (
    <div
      class={`frame ${isPast ? 'in-past' : isLost.value ? 'is-stale' : ''} ${showsNavigation ? 'shows-navigation' : ''}`}
    >
      {navigation}
      {topBar}
      <main class="panel">
        {hasHistory.value && timeBar}
        <Banner />
        <div class={`split ${open ? 'has-drawer' : ''}`}>
          <div class="view">
            <Guarded key={view}>
              <View overview={overview} status={status} summary={summary} />
            </Guarded>
          </div>
          {open && (
            <section class="drawer" aria-label={`Details of ${open.name}`}>
              <Guarded key={targetKey(open)}>{drawer}</Guarded>
            </section>
          )}
        </div>
        {dock.value.tabs.length > 0 && <Dock />}
      </main>
      {footer}
      {dialog.value}
      <Toasts />
    </div>
  );
}
