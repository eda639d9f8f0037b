import type { Revision } from '@trireme/helm-releases';
import { readContent } from '@trireme/helm-releases/host';
import { compareRevisions } from '@trireme/history-client';
import type { HttpTransport } from '@trireme/ports';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { visibleText } from '../../model/format.ts';
import { Difference } from '../../parts/difference.tsx';
import { Loading } from '../../parts/empty.tsx';
import { useLoad } from '../../state/use-load.ts';

interface Props {
  readonly transport: HttpTransport;
  /** Undefined if Helm keeps no earlier revision. */
  readonly from: Revision | undefined;
  readonly to: Revision;
  /** Further buttons. */
  readonly children?: ComponentChildren;
}

const maxListed = 20;

/** How two revisions differ. Values can be passwords, so they appear only on request. */
export function RevisionChanges({ transport, from, to, children }: Props) {
  const [shown, setShown] = useState<'changed' | 'all'>();
  const { value, error } = useLoad(`${from?.record.uid}/${to.record.uid}/${to.status}`, async () => {
    const [before, after] = await Promise.all([from && readContent(transport, from), readContent(transport, to)]);
    return { before, after, changes: before && compareRevisions(before, after) };
  });
  if (!value) return error ? <p class="notice waiting">{error.message}</p> : <Loading />;
  const { before, after, changes } = value;
  const listed = (texts: readonly string[]): string =>
    `${texts.slice(0, maxListed).join(', ') || 'The same'}${texts.length > maxListed ? `, and ${texts.length - maxListed} more` : ''}`;
  const facts = {
    Chart: before && before.chart !== after.chart ? `${before.chart} → ${after.chart}` : after.chart,
    Result: (from?.number ?? 0) < to.number && after.description,
    Values: changes && listed(changes.values),
    Objects: changes && listed(changes.objects),
  };
  const toggle = (which: 'changed' | 'all') => (
    <button type="button" class="button" onClick={() => setShown(shown === which ? undefined : which)}>
      {`${shown === which ? 'Hide' : 'Reveal'} ${which} values`}
    </button>
  );
  return (
    <div class="stack">
      <dl class="facts">
        {Object.entries(facts).flatMap(([title, text]) =>
          text ? [<dt key={title}>{title}</dt>, <dd key={`${title} text`}>{visibleText(text)}</dd>] : [],
        )}
      </dl>
      <div class="buttons">
        {Boolean(changes?.values.length) && toggle('changed')}
        {toggle('all')}
        {children}
      </div>
      {shown && (
        <Difference
          before={shown === 'changed' ? { values: before?.values } : undefined}
          after={{ values: after.values }}
        />
      )}
    </div>
  );
}
