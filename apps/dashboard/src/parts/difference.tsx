import { diffObjects } from '@trireme/history-client';
import { useMemo } from 'preact/hooks';
import { visibleText } from '../model/format.ts';

interface Props {
  /** Undefined if the object did not exist. */
  readonly before: object | undefined;
  readonly after: object | undefined;
  readonly hasStatus?: boolean;
}

const styles = { '+': 'added', '-': 'removed', ' ': '' } as const;

export function Difference({ before, after, hasStatus }: Props) {
  const hunks = useMemo(() => diffObjects(before, after, { hasStatus, context: 2 }), [before, after, hasStatus]);
  if (hunks.length === 0) return <p class="notice">No difference.</p>;
  return (
    <div class="difference">
      {hunks.map(({ path, lines }, at) => {
        const indent = Math.min(...lines.map(({ text }) => text.search(/\S|$/)));
        return (
          <div key={at}>
            {path && <p class="hunk">{visibleText(path)}</p>}
            {lines.map(({ sign, text }, line) => (
              <p key={line} class={styles[sign]}>
                <span>{sign === '-' ? '−' : sign}</span>
                {visibleText(text.slice(indent))}
              </p>
            ))}
          </div>
        );
      })}
    </div>
  );
}
