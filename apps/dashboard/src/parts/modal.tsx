import { X } from 'lucide';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { session } from '../state/cluster.ts';
import { edits } from '../state/edits.ts';
import { closeDialog } from '../state/overlays.ts';
import { IconButton } from './icon.tsx';

interface Props {
  readonly title: string;
  /** A palette has no header, and a click beside it closes it. */
  readonly shape?: 'wide' | 'palette' | undefined;
  readonly children: ComponentChildren;
}

export function Modal({ title, shape, children }: Props) {
  const ref = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const element = ref.current;
    const opener = document.activeElement as HTMLElement | null;
    if (shape === 'palette') element?.setAttribute('closedby', 'any');
    element?.showModal();
    element?.querySelector<HTMLElement>('input:not([hidden], [type=checkbox])')?.focus();
    return () => {
      element?.close();
      opener?.focus();
    };
  }, [shape]);
  // A page cannot always prevent Escape from closing a dialog.
  const reopen = (): void => {
    if (edits.dialog.peek()) ref.current?.showModal();
  };
  return (
    <dialog ref={ref} class={`modal ${shape ?? ''}`} aria-label={title} onCancel={closeDialog} onClose={reopen}>
      {shape !== 'palette' && (
        <div class="modal-head">
          <h2>
            {title} {session.value?.clusters && <span class="faint">on {session.value.cluster}</span>}
          </h2>
          <IconButton of={X} label="Close" onClick={closeDialog} />
        </div>
      )}
      {children}
    </dialog>
  );
}
