import type { Pod } from '@trireme/schema/types/core/v1';
import { Archive, Cpu, FlaskConical, ShieldCheck } from 'lucide';
import { showResilience } from '../../dialogs/show.tsx';
import {
  backupHealth,
  type ClusterStatus,
  certificatesOf,
  expiryHealth,
  memberHealth,
} from '../../model/control-plane.ts';
import { countText } from '../../model/format.ts';
import { type Row, sortRows } from '../../model/rows.ts';
import { Card } from '../../parts/card.tsx';
import { Icon } from '../../parts/icon.tsx';
import { ObjectLink } from '../../parts/object-link.tsx';
import { Sparkline } from '../../parts/sparkline.tsx';
import { Status } from '../../parts/status.tsx';
import { Since } from '../../parts/text.tsx';
import { nowMs } from '../../state/cluster.ts';
import { atMs, href, toView } from '../../state/location.ts';
import type { Loaded } from '../../state/use-load.ts';
import { useRecentUsage } from '../../state/use-usage.ts';

const mostNodes = 12;

export function Nodes({ nodes, pods }: { readonly nodes: readonly Row[]; readonly pods: readonly Row[] }) {
  const usage = useRecentUsage('nodes', '');
  const podsOn = Map.groupBy(
    pods.filter(({ health }) => health?.level !== 'idle'),
    ({ object }) => (object as Pod).spec?.nodeName,
  );
  return (
    <Card title="Nodes" aside={<a href={href(toView('nodes'))}>{countText(nodes.length, 'node')}</a>}>
      <ul class="lines">
        {sortRows(nodes)
          .slice(0, mostNodes)
          .map(({ id, name, health }) => (
            <li key={id}>
              <ObjectLink to={{ apiVersion: 'v1', kind: 'Node', name }} class="object-link grow" />
              <span class="slot">
                <Status health={health} />
              </span>
              <span class="slot short muted">{countText(podsOn.get(name)?.length ?? 0, 'pod')}</span>
              {usage &&
                (['cpu', 'memory'] as const).map((measure) => (
                  <span key={measure} class="slot long roomy-only">
                    <span class="faint">{measure === 'cpu' ? 'CPU' : 'Mem'}</span>
                    <Sparkline series={usage.get(id)} measure={measure} />
                  </span>
                ))}
            </li>
          ))}
      </ul>
      {atMs.value === undefined && nodes.length > 1 && (
        <div class="card-foot">
          <button type="button" class="button" onClick={showResilience}>
            <Icon of={FlaskConical} />
            What if a node is lost?
          </button>
        </div>
      )}
    </Card>
  );
}

export function ControlPlaneSummary({ status: { value, loadedMs } }: { readonly status: Loaded<ClusterStatus> }) {
  const status = value ?? { members: [], nodes: [], findings: [] };
  const [firstToExpire] = certificatesOf(status);
  const lines = [
    ...(value ? [] : [[Cpu, 'Members', undefined] as const]),
    ...status.members.map((member) => [Cpu, member.name, memberHealth(member)] as const),
    [Archive, 'Backups', backupHealth(status, nowMs.value)] as const,
    [ShieldCheck, 'Certificates', firstToExpire && expiryHealth(firstToExpire, nowMs.value)] as const,
  ];
  return (
    <Card title="Control plane" aside={<a href={href(toView('control-plane'))}>Details</a>}>
      <ul class="lines">
        {lines.map(([icon, name, health]) => (
          <li key={name}>
            <span class="object-link grow">
              <Icon of={icon} />
              {name}
            </span>
            <span class="slot">
              <Status health={health ?? { level: 'unknown', word: 'Not measured' }} />
            </span>
          </li>
        ))}
      </ul>
      {loadedMs && (
        <p class="card-foot faint">
          Checked <Since ms={loadedMs} /> ago
        </p>
      )}
    </Card>
  );
}
