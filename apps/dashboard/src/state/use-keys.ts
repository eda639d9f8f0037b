import { useLayoutEffect } from 'preact/hooks';

type Handlers = Readonly<Record<string, (() => void) | false | undefined>>;

/** Binds single keys, by `KeyboardEvent.key`. They do nothing while the user types, or while a dialog or a menu is open. */
export function useKeys(handlers: Handlers): void {
  useLayoutEffect(() => {
    const onKey = (event: KeyboardEvent): void => {
      const handler = handlers[event.key];
      // Many layouts need AltGr or Option for brackets, and Windows reports AltGr as Ctrl with Alt.
      const isChord = event.metaKey || (event.ctrlKey && !event.altKey) || (event.altKey && event.key.length > 1);
      if (!handler || isChord || event.defaultPrevented) return;
      const isTyping = (event.target as Element).closest?.(
        'input:not([type=range],[type=checkbox]),textarea,select,[contenteditable=true]',
      );
      if (isTyping || document.querySelector('dialog[open],.menu:popover-open')) return;
      event.preventDefault();
      handler();
    };
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  });
}
