import { getOwn } from '@trireme/base';
import type { Change } from '@trireme/history-client/wire';
import { type IconNode, Minus, Pencil, Plus, Rocket, X } from 'lucide';
import { summaryOf, toneOf } from '../model/changes.ts';
import { visibleText } from '../model/format.ts';
import { Icon } from './icon.tsx';

const icons: Readonly<Record<string, IconNode>> = { created: Plus, deleted: Minus, rollout: Rocket, failure: X };

export function ChangeIcon({ change }: { readonly change: Parameters<typeof toneOf>[0] }) {
  return (
    <span class={`change-icon ${toneOf(change)}`}>
      <Icon of={getOwn(icons, toneOf(change)) ?? Pencil} />
    </span>
  );
}

const mostFields = 3;

/** 'image 1.4 → 1.5', a line for each of the first fields. */
export function Summary({ change }: { readonly change: Pick<Change, 'before' | 'after' | 'part'> }) {
  const fields = summaryOf(change);
  return (
    <>
      {fields.slice(0, mostFields).map(({ name, before, after }, at) => (
        <span key={at} class="field-change clip">
          <span class="muted">{visibleText(name)} </span>
          {before === after ? (
            'changed'
          ) : after === undefined ? (
            'removed'
          ) : (
            <>
              {before !== undefined && (
                <>
                  <del>{visibleText(before)}</del> →{' '}
                </>
              )}
              <ins>{visibleText(after)}</ins>
            </>
          )}
        </span>
      ))}
      {fields.length > mostFields && <span class="field-change faint">and {fields.length - mostFields} more</span>}
    </>
  );
}
