import type { Pod } from '@trireme/schema/types/core/v1';
import { ChevronDown, ChevronUp, Maximize2, Minimize2, ScrollText, SquareTerminal, X } from 'lucide';
import { useState } from 'preact/hooks';
import { Logs } from '../drawer/logs.tsx';
import { Icon, IconButton } from '../parts/icon.tsx';
import { lazy } from '../parts/lazy.tsx';
import { Name } from '../parts/text.tsx';
import { dock } from '../state/overlays.ts';

const Shell = lazy(async () => (await import('./shell.tsx')).Shell);

/** Shells and logs that stay open while the page changes. */
export function Dock() {
  const [isTall, setTall] = useState(false);
  const { tabs, active } = dock.value;
  const show = (id: number | undefined, remaining = tabs): void => {
    dock.value = { tabs: remaining, active: id };
  };
  const close = (id: number): void => {
    const remaining = tabs.filter((tab) => tab.id !== id);
    show(active === id ? remaining.at(-1)?.id : active, remaining);
  };
  return (
    <section class={`dock ${active === undefined ? 'folded' : isTall ? 'tall' : ''}`} aria-label="Dock">
      <div class="dock-tabs">
        {tabs.map(({ id, type, object, container }) => (
          <span key={id} class={`dock-tab ${id === active ? 'active' : ''}`}>
            <button
              type="button"
              class="object-link"
              aria-current={id === active || undefined}
              onClick={() => show(id)}
            >
              <Icon of={type === 'shell' ? SquareTerminal : ScrollText} />
              <Name text={[object.metadata.name, container].filter(Boolean).join(' · ')} />
            </button>
            <IconButton of={X} label={`Close the ${type} of ${object.metadata.name}`} onClick={() => close(id)} />
          </span>
        ))}
        <span class="spacer" />
        <IconButton
          of={isTall ? Minimize2 : Maximize2}
          label="Enlarge the dock"
          isPressed={isTall}
          onClick={() => setTall(!isTall)}
        />
        <IconButton
          of={active === undefined ? ChevronUp : ChevronDown}
          label={active === undefined ? 'Show the dock' : 'Fold the dock'}
          onClick={() => show(active === undefined ? tabs.at(-1)?.id : undefined)}
        />
      </div>
      {tabs.map(({ id, type, object, container }) => (
        <div key={id} class="fill" hidden={id !== active}>
          {type === 'shell' ? <Shell pod={object as Pod} container={container} /> : <Logs object={object} isDocked />}
        </div>
      ))}
    </section>
  );
}
