import { compareMoments, type ObjectDifference } from '@trireme/history-client';
import { ArrowRight, GitCompareArrows } from 'lucide';
import { useMemo, useState } from 'preact/hooks';
import { readChanges } from '../api/changes.ts';
import { authorText, isNoise, targetOfChange } from '../model/changes.ts';
import { countText, hourMs, momentText } from '../model/format.ts';
import { isoTime } from '../model/route.ts';
import { ChangeIcon } from '../parts/change.tsx';
import { Difference } from '../parts/difference.tsx';
import { Empty, Failure, Loading, Warning } from '../parts/empty.tsx';
import { Icon } from '../parts/icon.tsx';
import { Name } from '../parts/text.tsx';
import { freshness, serverNowMs } from '../state/cluster.ts';
import { atMs, href, namespace, route, toObject } from '../state/location.ts';
import { useLoad } from '../state/use-load.ts';

const mostChanges = 2000;

function Entry({ difference, fromMs }: { readonly difference: ObjectDifference; readonly fromMs: number }) {
  const { type, kind, namespace, name, authors, before, after } = difference;
  const isChanged = type === 'updated' || type === 'replaced';
  const [isOpen, setOpen] = useState(isChanged);
  return (
    <details class="card comparison" open={isOpen} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary class="line">
        <ChangeIcon change={{ type: isChanged ? 'updated' : type, part: 'spec' }} />
        <b class="object-link">
          <Name text={name} />
        </b>
        <span class="faint clip grow">{[kind, namespace].filter(Boolean).join(' in ')}</span>
        <span class="muted clip">
          {type === 'updated' ? 'changed' : type} by {[...new Set(authors.map(authorText))].join(', ') || 'unknown'}
        </span>
      </summary>
      {isOpen && (
        <>
          <Difference before={before} after={after} />
          <p class="line">
            <a href={href(toObject(targetOfChange(difference)))}>Open</a>
            {before && (
              <a
                href={href({
                  ...toObject(targetOfChange(difference)),
                  view: targetOfChange(difference).kind,
                  atMs: fromMs,
                  fromMs: undefined,
                })}
              >
                Open as it was
              </a>
            )}
          </p>
        </>
      )}
    </details>
  );
}

/** The net difference between two moments. */
export function Compare() {
  const [hasComponents, setHasComponents] = useState(false);
  const [anHourAgoMs] = useState(serverNowMs() - hourMs);
  const [fromMs, untilMs] = [route.value.fromMs ?? anHourAgoMs, atMs.value ?? Number.POSITIVE_INFINITY].sort(
    (a, b) => a - b,
  ) as [number, number];
  const until = Number.isFinite(untilMs) ? untilMs : undefined;
  const query = {
    namespace: namespace.value || undefined,
    since: isoTime(fromMs),
    until: isoTime(until),
    hideStatus: true,
    hideComponents: !hasComponents,
    objects: true,
  };
  const { value, error } = useLoad(
    'changes',
    (signal) => readChanges(query, mostChanges, signal),
    JSON.stringify([query, freshness.value]),
  );
  const differences = useMemo(() => value && compareMoments(value.items.filter((change) => !isNoise(change))), [value]);
  return (
    <>
      <div class="toolbar">
        <h1>Compare</h1>
        <span class="pill past">{momentText(fromMs, serverNowMs())}</span>
        <Icon of={ArrowRight} />
        <span class="pill past">{until === undefined ? 'now' : momentText(until, serverNowMs())}</span>
        {differences && <span class="muted roomy-only">{countText(differences.length, 'object')}</span>}
        <span class="spacer" />
        <label class="line muted">
          <input type="checkbox" checked={hasComponents} onChange={() => setHasComponents(!hasComponents)} />
          <span class="clip">Controllers too</span>
        </label>
      </div>
      <Warning text={value?.warning} />
      {value?.hasMore && (
        <p class="banner waiting">
          Only the last {mostChanges} changes are compared. Choose a namespace, or closer moments.
        </p>
      )}
      {error ? (
        <Failure error={error} />
      ) : !differences ? (
        <Loading />
      ) : differences.length === 0 ? (
        <Empty
          icon={GitCompareArrows}
          title="No difference between these moments"
          text="Hold Shift and drag on the time bar to choose two others."
        />
      ) : (
        <div class="page tight">
          {differences.map((each) => (
            <Entry
              key={`${each.resource}.${each.group}/${each.namespace}/${each.name}`}
              difference={each}
              fromMs={fromMs}
            />
          ))}
        </div>
      )}
    </>
  );
}
