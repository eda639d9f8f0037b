import { clockText, dateText, spanText, visibleText } from '../model/format.ts';
import { nowMs, shownMs } from '../state/cluster.ts';

/** A long name loses its middle, because names differ at their ends. */
export function Name({ text }: { readonly text: string }) {
  const shown = visibleText(text);
  const cut = shown.length > 16 ? shown.length - 6 : shown.length;
  return (
    <span class="name" title={shown}>
      <span class="clip">{shown.slice(0, cut)}</span>
      {shown.slice(cut)}
    </span>
  );
}

/** Counts from the moment shown. */
export function Age({ ms, suffix = '' }: { readonly ms: number; readonly suffix?: string }) {
  if (Number.isNaN(ms)) return <Unknown />;
  return (
    <time dateTime={new Date(ms).toISOString()} title={`${dateText(ms)} ${clockText(ms)}`}>
      {spanText(shownMs.value - ms) + suffix}
    </time>
  );
}

/** The time since a moment of the browser's clock. */
export const Since = ({ ms }: { readonly ms: number }) => (
  <span data-now={nowMs.value}>{spanText(Date.now() - ms)}</span>
);

export const Unknown = () => (
  <span class="faint" title="Unknown">
    –
  </span>
);
