import { CircleAlert, History, type IconNode, Lock, WifiOff } from 'lucide';
import type { ComponentChildren } from 'preact';
import type { RequestError } from '../api/request.ts';
import { atMs, go } from '../state/location.ts';
import { Icon } from './icon.tsx';

interface Props {
  readonly icon: IconNode;
  readonly title: string;
  readonly text?: ComponentChildren;
  /** At most one action. */
  readonly children?: ComponentChildren;
}

export function Empty({ icon, title, text, children }: Props) {
  return (
    <div class="empty">
      <span class="empty-icon">
        <Icon of={icon} />
      </span>
      <p class="empty-title">{title}</p>
      {text && <p class="muted">{text}</p>}
      {children}
    </div>
  );
}

/** The server's message names the missing right, or the range of the history. */
export function Failure({ error }: { readonly error: RequestError }) {
  if (error.code === 403) return <Empty icon={Lock} title="You may not see this" text={error.message} />;
  if (error.code === 0) return <Empty icon={WifiOff} title="No connection" text={error.message} />;
  if (error.code !== 410 || atMs.value === undefined)
    return <Empty icon={CircleAlert} title="This could not be read" text={error.message} />;
  return (
    <Empty icon={History} title="No history for this moment" text={error.message}>
      <button type="button" class="button" onClick={() => go({ atMs: undefined })}>
        Return to the present
      </button>
    </Empty>
  );
}

/** The server's warning about an answer, if there is one. */
export function Warning({ text }: { readonly text: string | undefined }) {
  return text ? <p class="banner waiting">Warning: {text}.</p> : null;
}

export const Loading = () => (
  <div class="loading" role="status" aria-label="Loading">
    <span />
    <span />
    <span />
  </div>
);
