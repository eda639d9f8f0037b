import { getOwn } from '@trireme/base';
import { parseMoment } from '@trireme/history-client/parse-moment';
import {
  ChartNoAxesGantt,
  Folder,
  History,
  House,
  type IconNode,
  LayoutGrid,
  Search,
  ShipWheel,
  SunMoon,
} from 'lucide';
import { useLayoutEffect, useMemo, useState } from 'preact/hooks';
import { momentText } from '../model/format.ts';
import { type Health, isTrouble } from '../model/health.ts';
import { type Kind, kindOfType, sections, targetOf, titleOf } from '../model/kinds.ts';
import type { Row } from '../model/rows.ts';
import { type Searchable, search } from '../model/search.ts';
import { Icon } from '../parts/icon.tsx';
import { iconOfKind } from '../parts/kind-icon.tsx';
import { Modal } from '../parts/modal.tsx';
import { Status } from '../parts/status.tsx';
import { Name } from '../parts/text.tsx';
import { hasHistory, kinds, serverNowMs } from '../state/cluster.ts';
import { go, namespace, toObject, toView } from '../state/location.ts';
import { closeDialog } from '../state/overlays.ts';
import { theme } from '../state/preferences.ts';
import { can } from '../state/rights.ts';
import { type Lists, useLists } from '../state/use-lists.ts';

interface Entry extends Searchable {
  readonly icon: IconNode;
  readonly run: () => void;
  readonly health?: Health | undefined;
  /** The entry is shown only if the user may list this kind. */
  readonly needs?: Kind;
}

const mainKinds = Object.values(sections).flatMap((section) => section.map(([key]) => key));
const searched = mainKinds.filter((key) => key !== 'events');
const mostShown = 30;

function pageEntries(): readonly Entry[] {
  const page = (title: string, view: string, icon: IconNode): Entry => ({
    title,
    note: 'Page',
    icon,
    run: () => go(toView(view)),
  });
  const place = ({ key }: Kind): number => (mainKinds.includes(key) ? mainKinds.indexOf(key) : mainKinds.length);
  return [
    page('Home', 'home', House),
    page('Helm releases', 'releases', ShipWheel),
    ...(hasHistory.value ? [page('Timeline', 'timeline', ChartNoAxesGantt)] : []),
    page('All kinds', 'kinds', LayoutGrid),
    ...[...kinds.value.values()]
      .sort((a, b) => place(a) - place(b))
      .map((kind) => ({
        ...page(titleOf(kind), kind.key, iconOfKind(kind.kind)),
        note: mainKinds.includes(kind.key) || !kind.group ? 'List' : `List · ${kind.group}`,
        aliases: [...kind.shortNames, kind.resource, kind.kind.toLowerCase()],
        needs: kind,
      })),
    { title: 'All namespaces', note: 'Switch the namespace', icon: Folder, run: () => go({ namespace: '' }) },
    ...(['light', 'dark', 'system'] as const).map((name) => ({
      title: `Theme: ${name}`,
      note: 'Setting',
      icon: SunMoon,
      run: () => {
        theme.value = name;
      },
    })),
  ];
}

function objectEntries(rows: readonly Row[]): readonly Entry[] {
  return [...Map.groupBy(rows, ({ object }) => object.kind).values()].flatMap((own) => {
    const kind = own[0] && kindOfType(kinds.value, own[0].object);
    if (!kind) return [];
    return own.map(({ name, namespace, object, health }) => ({
      title: name,
      icon: iconOfKind(kind.kind),
      health: isTrouble(health) ? health : undefined,
      ...(kind.key === 'namespaces'
        ? { note: 'Switch the namespace', run: () => go({ namespace: name }) }
        : {
            note: [kind.kind, namespace].filter(Boolean).join(' in '),
            run: () => go(toObject(targetOf(kind, object))),
          }),
    }));
  });
}

function momentEntries(text: string): readonly Entry[] {
  const atMs = hasHistory.value ? parseMoment(text, serverNowMs()) : undefined;
  return atMs === undefined
    ? []
    : [{ title: `Go to ${momentText(atMs, serverNowMs())}`, note: 'Time', icon: History, run: () => go({ atMs }) }];
}

/** 'pods shop' opens a list in a namespace, and 'pods all' in all. A user who may not list namespaces types the whole name. */
function scopedEntries(text: string, entries: readonly Entry[], { rows, forbidden }: Lists): readonly Entry[] {
  const [, word = '', start = ''] = /^(\S+) +(?:-n +)?(\S+)$/.exec(text.trim().toLowerCase()) ?? [];
  const list = entries.find(({ aliases, needs }) => needs?.namespaced && aliases?.includes(word));
  const view = list?.needs?.key;
  if (!view) return [];
  const known = forbidden.some(({ key }) => key === 'namespaces')
    ? [start]
    : rows.filter(({ object, name }) => object.kind === 'Namespace' && name.startsWith(start)).map(({ name }) => name);
  return (['all', '-a'].includes(start) ? [''] : known.sort().slice(0, 5)).map((namespace) => ({
    title: `${list.title} in ${namespace || 'all namespaces'}`,
    note: 'List',
    icon: list.icon,
    run: () => go({ ...toView(view), namespace }),
  }));
}

/** Finds pages, kinds by any name that kubectl takes, objects, namespaces and moments. */
export function Palette() {
  const [text, setText] = useState('');
  const [wanted, setWanted] = useState(0);
  const scope = { namespace: namespace.value };
  const lists = useLists(searched, scope);
  const { rows } = lists;
  const entries = useMemo(() => [...pageEntries(), ...objectEntries(rows)], [rows]);
  const found = [
    ...momentEntries(text),
    ...scopedEntries(text, entries, lists),
    ...search(entries, text).slice(0, mostShown),
  ].filter(({ needs }) => !needs || can('list', needs, scope) !== false);
  const current = Math.min(wanted, found.length - 1);
  const choose = (entry: Entry | undefined): void => {
    if (!entry) return;
    closeDialog();
    entry.run();
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const step = getOwn({ ArrowDown: 1, ArrowUp: found.length - 1 }, event.key);
    if (step !== undefined) setWanted((current + step) % Math.max(1, found.length));
    else if (event.key === 'Enter') choose(found[current]);
    else return;
    event.preventDefault();
  };
  useLayoutEffect(
    () => void document.getElementById(`found-${current}`)?.scrollIntoView({ block: 'nearest' }),
    [current],
  );
  return (
    <Modal title="Search or command" shape="palette">
      <label class="palette-input">
        <Icon of={Search} />
        <input
          role="combobox"
          aria-label="Search or command"
          aria-expanded={found.length > 0}
          aria-controls="found"
          aria-activedescendant={found.length > 0 ? `found-${current}` : undefined}
          placeholder={`An object, a kind such as deploy, a namespace${hasHistory.value ? ', or a time such as 20m' : ''}`}
          onInput={({ currentTarget }) => {
            setText(currentTarget.value.replace(/^:/, ''));
            setWanted(0);
          }}
          onKeyDown={onKeyDown}
        />
      </label>
      <div id="found" class="found" role="listbox" aria-label="Results" hidden={found.length === 0}>
        {found.map((entry, at) => (
          // biome-ignore lint/a11y/useKeyWithClickEvents: the field above has the focus and handles the keys.
          <div
            key={`${entry.title} ${entry.note}`}
            id={`found-${at}`}
            role="option"
            tabIndex={-1}
            aria-selected={at === current}
            onClick={() => choose(entry)}
            onPointerMove={() => setWanted(at)}
          >
            <Icon of={entry.icon} />
            <Name text={entry.title} />
            <Status health={entry.health} />
            <span class="spacer" />
            <span class="faint clip">{entry.note}</span>
          </div>
        ))}
      </div>
      {found.length === 0 && <p class="nothing muted">Nothing matches "{text}".</p>}
    </Modal>
  );
}
