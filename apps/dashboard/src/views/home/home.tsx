import { CircleAlert, CircleCheck, CircleHelp, Rocket } from 'lucide';
import { useMemo } from 'preact/hooks';
import { showCreate } from '../../dialogs/show.tsx';
import type { ClusterStatus } from '../../model/control-plane.ts';
import { countText } from '../../model/format.ts';
import { isTrouble } from '../../model/health.ts';
import { titleOf } from '../../model/kinds.ts';
import type { Row } from '../../model/rows.ts';
import { Card } from '../../parts/card.tsx';
import { Empty, Failure, Loading } from '../../parts/empty.tsx';
import { Icon } from '../../parts/icon.tsx';
import { lazy } from '../../parts/lazy.tsx';
import { hasHistory, kinds } from '../../state/cluster.ts';
import { atMs, namespace } from '../../state/location.ts';
import { can } from '../../state/rights.ts';
import type { Overview } from '../../state/use-overview.ts';
import { ControlPlaneSummary, Nodes } from './machines.tsx';
import { Namespaces } from './namespaces.tsx';
import { ProblemList } from './problem-list.tsx';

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

/** One sentence. It claims health only for what was read. */
function Verdict({
  overview,
  alarms,
  facts,
}: {
  readonly overview: Overview;
  readonly alarms: number;
  readonly facts: readonly string[];
}) {
  const { problems = [], unexplained, forbidden } = overview;
  const count = problems.length + alarms;
  const isPast = atMs.value !== undefined;
  const isFailing = problems.some(({ cause }) => cause.state === 'failing');
  const unseen = forbidden.filter(({ namespaced }) => namespaced);
  const [level, icon, sentence] =
    count > 0
      ? [
          isFailing ? 'failing' : 'waiting',
          CircleAlert,
          `${countText(count, 'problem')} ${isPast ? 'needed' : count === 1 ? 'needs' : 'need'} attention`,
        ]
      : unexplained.length > 0
        ? ['waiting', CircleAlert, `${countText(unexplained.length, 'object')} not ready`]
        : unseen.length > 0
          ? ['idle', CircleHelp, 'No problems in what you may see']
          : [
              'ok',
              CircleCheck,
              `Everything ${namespace.value ? `in ${namespace.value} ` : ''}${isPast ? 'was' : 'is'} healthy`,
            ];
  const notes = [
    ...facts,
    ...(count > 0 && unexplained.length > 0 ? [`${unexplained.length} more not examined`] : []),
    ...(unseen.length > 0 ? [`You may not list ${unseen.map(titleOf).join(', ')}`] : []),
  ];
  return (
    <div class={`verdict ${level}`}>
      <span class="verdict-icon">
        <Icon of={icon} />
      </span>
      <div>
        <h1>{sentence}</h1>
        <p class="muted">{notes.join(' · ')}</p>
      </div>
    </div>
  );
}

function NothingYet() {
  const mayCreate =
    atMs.value === undefined && can('create', kinds.value.get('deployments.apps'), { namespace: namespace.value });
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
  status: present,
}: {
  readonly overview: Overview;
  readonly status: ClusterStatus | undefined;
}) {
  const { rows, problems, error, lostMs, forbidden } = overview;
  const { nodes, pods, workloads } = useMemo(() => {
    const of = (...names: readonly string[]) =>
      rows.filter(({ object, health }) => names.includes(object.kind) && health?.level !== 'idle');
    return { nodes: of('Node'), pods: of('Pod'), workloads: of('Deployment', 'StatefulSet', 'DaemonSet') };
  }, [rows]);
  if (error && lostMs === undefined) return <Failure error={error} />;
  if (!problems) return <Loading />;
  // The state of members has no history.
  const status = atMs.value === undefined ? present : undefined;
  const alarms =
    status?.findings.filter(({ level, topic }) => (level === 'error' || level === 'warning') && topic !== 'node') ?? [];
  const facts = [...readyText(nodes, 'node'), ...readyText(workloads, 'workload'), ...readyText(pods, 'pod')];
  return (
    <div class="page">
      <Verdict overview={overview} alarms={alarms.length} facts={facts} />
      <div class="columns">
        <div class="stack">
          {problems.length + alarms.length > 0 && (
            <Card title="Problems" aside={<span class="faint">by first cause</span>}>
              <ProblemList problems={problems} alarms={alarms} />
            </Card>
          )}
          {pods.length + workloads.length === 0 && !forbidden.some(({ key }) => key === 'pods') && <NothingYet />}
          {nodes.length > 0 && <Nodes nodes={nodes} pods={pods} />}
          {pods.length > 0 && <Namespaces pods={pods} />}
        </div>
        {(hasHistory.value || status) && (
          <div class="stack">
            {hasHistory.value && <RecentChanges />}
            {status && <ControlPlaneSummary status={status} />}
          </div>
        )}
      </div>
    </div>
  );
}
