import type { Blame, BlamedWrite } from '@trireme/blame';
import type { ApiObject, ObjectList } from '@trireme/schema';
import type { Explanation } from '@trireme/why';
import { mainCause } from '@trireme/why/problems';
import { Search, Undo2 } from 'lucide';
import { useState } from 'preact/hooks';
import { askBlame } from '../api/blame.ts';
import { read } from '../api/request.ts';
import { pause } from '../api/stream.ts';
import { authorText, targetOfChange } from '../model/changes.ts';
import { minuteMs, visibleText } from '../model/format.ts';
import type { Kind } from '../model/kinds.ts';
import { commandLine, nameForKubectl, pathOf } from '../model/operations.ts';
import { Command } from '../parts/command.tsx';
import { Icon } from '../parts/icon.tsx';
import { lazy } from '../parts/lazy.tsx';
import { Age } from '../parts/text.tsx';
import { kinds } from '../state/cluster.ts';
import { href, toObject } from '../state/location.ts';
import { showDialog } from '../state/overlays.ts';
import { can } from '../state/rights.ts';
import { useLoad } from '../state/use-load.ts';
import { SeeBefore } from './history.tsx';

const Revert = lazy(async () => (await import('../dialogs/revert.tsx')).Revert);

interface Props {
  readonly kind: Kind;
  readonly object: ApiObject;
}

/** Trials copy the whole cluster. With more pods, a search starts only at the user's request. */
const mostPods = 500;
const mostFields = 3;
const revertingVerbs = { created: 'delete', updated: 'update', deleted: 'create' } as const;
/** The answers of the last minute, so that a look at the logs does not start the search again. */
const recent = new Map<string, Blame>();

const isLarge = (signal: AbortSignal): Promise<boolean> =>
  read<ObjectList<ApiObject>>('/api/v1/pods?limit=1', { signal }).then(
    ({ metadata }) => (metadata.remainingItemCount ?? 0) >= mostPods,
    // Without this right, no copy is made.
    () => false,
  );

function Culprit({ kind, object, blame, write }: Props & { readonly blame: Blame; readonly write: BlamedWrite }) {
  const target = targetOfChange(write);
  const written = kinds.value.get(target.kind);
  const { release } = blame;
  const isConfirmed = blame.verdict === 'confirmed';
  const words = ['blame', nameForKubectl(kind, object), '--revert', String(write.revision)];
  const command = commandLine('trireme', object.metadata.namespace, ...words);
  return (
    <div class="blamed">
      <p>
        <span class={`pill ${isConfirmed ? 'failing' : 'unknown'}`}>
          {isConfirmed ? 'The cause' : 'The likely cause'}
        </span>{' '}
        <b>{authorText(write.author)}</b> {write.type} {write.kind}{' '}
        <a class="strong" href={href(toObject(target, 'history'))}>
          {visibleText(write.name)}
        </a>{' '}
        <Age ms={Date.parse(write.time)} suffix=" ago" />
      </p>
      {write.fields.length > 0 && (
        <p class="log-quote">
          {visibleText(write.fields.slice(0, mostFields).join('\n')).replace(/^spec\.template\.spec\./gm, '')}
          {write.fields.length > mostFields && `\nand ${write.fields.length - mostFields} more`}
        </p>
      )}
      <p class="muted">
        {isConfirmed && 'A copy of the cluster without this write does not have the trouble. '}
        {visibleText(blame.notes.join(' '))}
      </p>
      {release && (
        <p>
          Helm made it, in revision {release.revision} of <b>{visibleText(release.name)}</b>.
          {release.rollback && ' Prefer a rollback, because Helm then knows of it:'}
        </p>
      )}
      {release?.rollback && <Command text={release.rollback} />}
      <div class="line">
        {written && can(revertingVerbs[write.type], written, { namespace: write.namespace, name: write.name }) && (
          <button
            type="button"
            class="button"
            onClick={() => {
              recent.clear();
              showDialog(<Revert kind={written} write={write} command={command} />);
            }}
          >
            <Icon of={Undo2} />
            Revert
          </button>
        )}
        <SeeBefore change={write}>See it before</SeeBefore>
      </div>
    </div>
  );
}

/** The write that `trireme blame` names. */
export function Blamed({ kind, object, explanation }: Props & { readonly explanation: Explanation }) {
  const [requests, setRequests] = useState(0);
  const [step, setStep] = useState('');
  const { uid, generation } = object.metadata;
  const cause = mainCause(explanation);
  // The pods of a workload take turns as the first cause.
  const key = [
    uid,
    generation,
    explanation.state,
    cause.reason,
    cause.object.kind !== 'Pod' && cause.object.name,
  ].join();
  const {
    value: blame,
    error,
    loadedMs,
  } = useLoad(`${key} ${requests}`, async (signal) => {
    setStep('');
    if (requests === 0) {
      if (recent.has(key) || explanation.state !== 'failing') return recent.get(key);
      // Waits while the user moves through a list.
      await pause(500);
      if (await isLarge(signal)) return undefined;
    }
    const found = await askBlame(pathOf(kind, object), setStep, signal);
    recent.set(key, found);
    setTimeout(() => recent.delete(key), minuteMs);
    return found;
  });
  if (blame?.write) return <Culprit kind={kind} object={object} blame={blame} write={blame.write} />;
  if (!loadedMs && !error)
    return (
      <p class="blamed muted" role="status">
        {visibleText(step) || 'Looking for the write that caused it'}…
      </p>
    );
  const outcome = error
    ? `The search failed: ${error.message}`
    : blame && ['No write is blamed.', ...blame.notes].join(' ');
  return (
    <div class="blamed">
      {outcome && <p class="muted">{visibleText(outcome)}</p>}
      <div class="line">
        <button type="button" class="button" onClick={() => setRequests(requests + 1)}>
          <Icon of={Search} />
          {outcome ? 'Search again' : 'Find the write that caused it'}
        </button>
      </div>
    </div>
  );
}
