import { CircleAlert, CircleCheck, CircleHelp, Rocket } from 'lucide';
import { useMemo } from 'preact/hooks';
import { showCreate } from '../../dialogs/show.tsx';
import type { ClusterStatus } from '../../model/control-plane.ts';
import { countText, visibleText } from '../../model/format.ts';
import { isTrouble } from '../../model/health.ts';
import type { Row } from '../../model/rows.ts';
import { byCause, type Summary } from '../../model/summary.ts';
import { Card } from '../../parts/card.tsx';
import { Empty, Failure } from '../../parts/empty.tsx';
import { Icon } from '../../parts/icon.tsx';
import { lazy } from '../../parts/lazy.tsx';
import { Mark } from '../../parts/status.tsx';
import { Since } from '../../parts/text.tsx';
import { hasHistory, kinds } from '../../state/cluster.ts';
import { isLost } from '../../state/connection.ts';
import { atMs, namespace } from '../../state/location.ts';
import { can } from '../../state/rights.ts';
import type { Loaded } from '../../state/use-load.ts';
import type { Overview } from '../../state/use-overview.ts';
import { ControlPlaneSummary, Nodes } from './machines.tsx';
import { Namespaces } from './namespaces.tsx';

const ProblemList = lazy(async () => (await import('./problem-list.tsx')).ProblemList);
const RecentChanges = lazy(async () => (await import('./recent-changes.tsx')).RecentChanges);

const readyText = (rows: readonly Row[], noun: string): readonly string[] =>
  rows.length === 0
    ? []
    : [
        `${rows.filter(({ health }) => !isTrouble(health)).length} of ${countText(rows.length, noun)} ready`.replaceAll(
          ' ',
          '\u00a0',
        ),
      ];

interface VerdictProps {
  readonly summary: Summary;
  readonly facts: readonly string[];
  readonly checkedMs: number | undefined;
}

function Verdict({ summary: { level, sentence }, facts, checkedMs }: VerdictProps) {
  const isPresent = atMs.value === undefined;
  return (
    <div class={`verdict ${level}`}>
      <span class="verdict-icon">
        <Icon of={level === 'ok' ? CircleCheck : level === 'unknown' ? CircleHelp : CircleAlert} />
      </span>
      <div>
        <h1>{sentence}</h1>
        <p class="muted">
          {isPresent && isLost.value && facts.length > 0 && 'Last seen: '}
          {facts.join(' · ')}
          {isPresent && checkedMs && (
            <>
              {facts.length > 0 && ' · '}checked&nbsp;
              <Since ms={checkedMs} />
              &nbsp;ago
            </>
          )}
        </p>
      </div>
    </div>
  );
}

const mostUnknowns = 6;

function NotChecked({ lines }: { readonly lines: readonly string[] }) {
  if (lines.length === 0) return null;
  return (
    <Card
      title="Not checked"
      aside={
        lines.length > mostUnknowns && (
          <span class="faint">
            {mostUnknowns} of {lines.length}
          </span>
        )
      }
    >
      <ul class="lines unknowns">
        {lines.slice(0, mostUnknowns).map((line) => (
          <li key={line} class="muted">
            <Mark level="unknown" />
            {visibleText(line)}
          </li>
        ))}
      </ul>
    </Card>
  );
}

function NothingYet() {
  const mayCreate = can('create', kinds.value.get('deployments.apps'), { namespace: namespace.value });
  return (
    <div class="card">
      <Empty icon={Rocket} title="Nothing runs here yet" text="Workloads appear on this page as soon as they exist.">
        {mayCreate && (
          <button type="button" class="button primary" onClick={showCreate}>
            Deploy an example
          </button>
        )}
      </Empty>
    </div>
  );
}

export function Home({
  overview,
  status,
  summary,
}: {
  readonly overview: Overview;
  readonly status: Loaded<ClusterStatus>;
  readonly summary: Summary;
}) {
  const { rows, scan, isLoading, error, lostMs, forbidden } = overview;
  const { nodes, pods, workloads } = useMemo(() => {
    const of = (...names: readonly string[]) =>
      rows.filter(({ object, health }) => names.includes(object.kind) && health?.level !== 'idle');
    return { nodes: of('Node'), pods: of('Pod'), workloads: of('Deployment', 'StatefulSet', 'DaemonSet') };
  }, [rows]);
  if (error && lostMs === undefined) return <Failure error={error} />;
  const { problems = [], unchecked = [] } = scan.value ?? {};
  const { alarms, unknowns, hasControlPlane } = summary;
  const showsStatus = hasControlPlane && Boolean(status.value ?? status.error);
  const isEmpty = !isLoading && pods.length + workloads.length === 0 && !forbidden.some(({ key }) => key === 'pods');
  const facts = [...readyText(nodes, 'node'), ...readyText(workloads, 'workload'), ...readyText(pods, 'pod')];
  return (
    <div class="page">
      <Verdict summary={summary} checkedMs={scan.loadedMs} facts={facts} />
      <div class="columns">
        <div class="stack">
          {problems.length + alarms.length > 0 && (
            <Card title="Problems" aside={<span class="faint">by first cause</span>}>
              <ProblemList problems={problems} alarms={alarms} />
            </Card>
          )}
          {isEmpty && !isLost.value && atMs.value === undefined && <NothingYet />}
          <NotChecked lines={unknowns} />
          {nodes.length > 0 && <Nodes nodes={nodes} pods={pods} />}
          {pods.length > 0 && <Namespaces pods={pods} />}
          {unchecked.length > 0 && (
            <p class="faint unknowns">Could not check: {visibleText(byCause(unchecked).join('; '))}</p>
          )}
        </div>
        {(hasHistory.value || showsStatus) && (
          <div class="stack">
            {hasHistory.value && <RecentChanges />}
            {showsStatus && <ControlPlaneSummary status={status} />}
          </div>
        )}
      </div>
    </div>
  );
}
