import { performUndelete, prepareReleaseUndelete, prepareUndelete } from '@trireme/history-client/host';
import { ports } from '../api/transport.ts';
import { countText } from '../model/format.ts';
import type { Kind } from '../model/kinds.ts';
import { commandLine, nameForKubectl } from '../model/operations.ts';
import type { Target } from '../model/route.ts';
import { Loading } from '../parts/empty.tsx';
import { KindIcon } from '../parts/kind-icon.tsx';
import { Name } from '../parts/text.tsx';
import { go } from '../state/location.ts';
import type { Toast } from '../state/overlays.ts';
import { useLoad } from '../state/use-load.ts';
import { Confirm } from './confirm.tsx';

/** Brings back a deleted object, with all that was deleted with it. */
export function Undelete({
  kind,
  target: { name, namespace },
}: {
  readonly kind: Kind | 'release';
  readonly target: Omit<Target, 'kind'>;
}) {
  const { value: plan, error } = useLoad('plan', () =>
    kind === 'release'
      ? prepareReleaseUndelete(ports, { name, namespace })
      : prepareUndelete(ports, { ref: kind, name, namespace }),
  );
  const run = async (): Promise<Toast> => {
    const results = plan ? await performUndelete(ports, plan) : [];
    const problems = results.flatMap(({ label, problem }) => (problem ? `${label}: ${problem}` : []));
    if (problems.length > 0) throw new Error(problems.join('\n'));
    go({ atMs: undefined });
    return { text: [`Restored ${name}`, ...results.flatMap(({ notes }) => notes)].join('; ') };
  };
  const text = plan ? `Creates ${countText(plan.steps.length, 'object')}` : error ? '' : 'Reading the history…';
  return (
    <Confirm
      title={`Restore ${name}`}
      verb="Restore"
      command={commandLine(
        'trireme',
        namespace,
        'undelete',
        kind === 'release' ? `release/${name}` : nameForKubectl(kind, { metadata: { name } }),
      )}
      trial={{ isPassed: Boolean(plan?.steps.length), text, problem: error?.message }}
      run={run}
    >
      <p class="muted">
        Objects return as they were just before the deletion. The data of deleted volumes returns only from a
        repository.
      </p>
      {!plan && !error && <Loading />}
      {plan && (
        <ul class="boxed">
          {plan.steps.map(({ label, object, notes }) => (
            <li key={label}>
              <div class="line">
                <span class="object-link grow">
                  <KindIcon kind={object.kind} />
                  <Name text={object.metadata.name ?? ''} />
                </span>
                <span class="faint">{object.kind}</span>
              </div>
              {notes.length > 0 && <p class="muted">{notes.join('; ')}</p>}
            </li>
          ))}
          {plan.leftOut.length > 0 && (
            <li>
              <details>
                <summary class="muted">{countText(plan.leftOut.length, 'entry', 'entries')} left out</summary>
                {plan.leftOut.map(({ label, reason }) => (
                  <p key={label + reason} class="muted">
                    {label}: {reason}
                  </p>
                ))}
              </details>
            </li>
          )}
        </ul>
      )}
      {plan && plan.lost.length > 0 && (
        <p class="notice waiting">
          {['This cannot return:', ...plan.lost.map(({ label, reason }) => `${label}: ${reason}`)].join('\n')}
        </p>
      )}
      {plan?.toRestore.map(({ label, reason }) => (
        <p key={label} class="notice waiting">
          {label} exists again, with a new volume. {reason}
        </p>
      ))}
    </Confirm>
  );
}
