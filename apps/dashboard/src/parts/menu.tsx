import { getOwn } from '@trireme/base';
import type { ComponentChildren } from 'preact';
import { useId, useRef, useState } from 'preact/hooks';

interface Props {
  readonly label: string;
  readonly class?: string;
  readonly button: ComponentChildren;
  readonly children: ComponentChildren;
}

/** A button with a popover. A click on a button or link in it closes it, and arrow keys move through it. */
export function Menu({ label, class: className = 'button quiet square', button, children }: Props) {
  const id = useId();
  const opener = useRef<HTMLButtonElement>(null);
  const [isOpen, setOpen] = useState(false);
  const place = ({ currentTarget, newState }: ToggleEvent): void => {
    setOpen(newState === 'open');
    const { left = 0, right = 0, bottom = 0 } = opener.current?.getBoundingClientRect() ?? {};
    const isOnLeft = left < innerWidth / 2;
    (currentTarget as HTMLElement).style.inset =
      `${bottom + 4}px ${isOnLeft ? 'auto' : `${innerWidth - right}px`} auto ${isOnLeft ? `${Math.min(left, innerWidth - 248)}px` : 'auto'}`;
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const step = getOwn({ ArrowDown: 1, ArrowUp: -1 }, event.key);
    if (!step || !isOpen) return;
    event.preventDefault();
    const items = [...(document.getElementById(id)?.querySelectorAll<HTMLElement>('a,button,input') ?? [])];
    items.at((items.indexOf(document.activeElement as HTMLElement) + step) % items.length)?.focus();
  };
  const closeAfterChoice = ({ target, currentTarget }: MouseEvent): void => {
    if ((target as Element).closest('a,button')) (currentTarget as HTMLElement).hidePopover();
  };
  return (
    <>
      <button
        ref={opener}
        type="button"
        class={className}
        popovertarget={id}
        aria-label={label}
        title={label}
        onKeyDown={onKeyDown}
      >
        {button}
      </button>
      {/* biome-ignore lint/a11y/noStaticElementInteractions: it only hears the events of the controls inside. */}
      <div id={id} class="menu" popover="auto" onBeforeToggle={place} onKeyDown={onKeyDown} onClick={closeAfterChoice}>
        {isOpen && children}
      </div>
    </>
  );
}
