import type { ApiObject } from '@trireme/schema';
import type { ConfigMap, Event } from '@trireme/schema/types/core/v1';
import { Eye, EyeOff } from 'lucide';
import { useMemo, useState } from 'preact/hooks';
import { cellText } from '../model/columns.ts';
import { describe } from '../model/details/describe.ts';
import { fields, type Lookup, link, type Value } from '../model/details/value.ts';
import { spanText, visibleText } from '../model/format.ts';
import { isTrouble } from '../model/health.ts';
import type { Row } from '../model/rows.ts';
import { decodeValue, isSecret, mask, sizeText } from '../model/secrets.ts';
import { Icon } from '../parts/icon.tsx';
import { Mark } from '../parts/status.tsx';
import { Age } from '../parts/text.tsx';
import { Drawn, LinkNamespace, useLookup } from '../parts/value.tsx';
import type { ListState } from '../state/live-list.ts';
import { useLists } from '../state/use-lists.ts';
import { Section } from './section.tsx';

interface Props {
  readonly object: ApiObject;
}

const shownElsewhere = ['Name', 'Age', 'Created At', 'Containers', 'Images'];
const firstEvents = 3;

/** The columns of `kubectl get -o wide`, so every kind has its main facts. */
export function Facts({ row, definitions }: { readonly row: Row; readonly definitions: ListState['definitions'] }) {
  const facts = definitions
    .map(({ name }, at) => [name, cellText(row.cells[at])] as const)
    .filter(([name, text]) => !shownElsewhere.includes(name) && text !== row.health?.word)
    .map(([name, text]) => [name, name === 'Node' ? link('Node', text) : text]);
  return <Part title="Summary" content={fields(Object.fromEntries(facts))} />;
}

function Part({ title, content }: { readonly title: string; readonly content: Value | Lookup }) {
  const value = useLookup(content);
  if (!value) return null;
  return (
    <Section title={title}>
      <Drawn value={value} />
    </Section>
  );
}

/** All that `kubectl describe` shows. */
export function Details({ object }: Props) {
  const sections = useMemo(() => Object.entries(describe(object)), [object]);
  return (
    <LinkNamespace.Provider value={object.metadata.namespace}>
      <Events object={object} />
      <Data object={object} />
      {sections.map(([title, content]) => (
        <Part key={title} title={title} content={content} />
      ))}
    </LinkNamespace.Provider>
  );
}

/** The entries of a ConfigMap or a Secret. A Secret's values are not in the page until the user asks. */
function Data({ object }: Props) {
  const [isRevealed, setRevealed] = useState(false);
  const entries = Object.entries((object as ConfigMap).data ?? {});
  if (entries.length === 0 || object.apiVersion !== 'v1') return null;
  const toggle = isSecret(object) && (
    <button type="button" class="button quiet" onClick={() => setRevealed(!isRevealed)}>
      <Icon of={isRevealed ? EyeOff : Eye} />
      {isRevealed ? 'Mask' : 'Reveal'}
    </button>
  );
  return (
    <Section title="Data" aside={toggle}>
      <ul class="boxed">
        {entries.map(([name, value]) => (
          <li key={name}>
            <b>{name}</b> {isSecret(object) && <span class="faint">{sizeText(value)}</span>}
            <pre>{visibleText(isSecret(object) ? (isRevealed ? decodeValue(value) : mask) : value)}</pre>
          </li>
        ))}
      </ul>
    </Section>
  );
}

/** At first only a few, and warnings before others. */
function Events({ object: { metadata, kind } }: Props) {
  const { rows, error, forbidden } = useLists(kind === 'Event' ? [] : ['events'], {
    namespace: metadata.namespace,
    fieldSelector: `involvedObject.name=${metadata.name},involvedObject.kind=${kind}`,
  });
  const [showsAll, setShowsAll] = useState(false);
  const gap = error?.message ?? (forbidden[0] && 'you may not list events');
  if (rows.length === 0)
    return gap ? (
      <Section title="Events">
        <p class="muted">Unknown: {gap}</p>
      </Section>
    ) : null;
  const more = !showsAll && rows.length > firstEvents && (
    <button type="button" class="button quiet" onClick={() => setShowsAll(true)}>
      Show all {rows.length}
    </button>
  );
  return (
    <Section title="Events" aside={more}>
      <ul class="notes">
        {rows
          .toSorted(
            (a, b) => (showsAll ? 0 : Number(isTrouble(b.health)) - Number(isTrouble(a.health))) || b.timeMs - a.timeMs,
          )
          .slice(0, showsAll ? undefined : firstEvents)
          .map(({ id, object, health, timeMs }) => {
            const { message = '', series, reason, source, involvedObject, ...event } = object as Event;
            const count = series?.count ?? event.count ?? 1;
            const firstMs = Date.parse(event.firstTimestamp ?? event.eventTime ?? '') || timeMs;
            const notes = [
              count > 1 && `${count} times in ${spanText(timeMs - firstMs)}`,
              event.type,
              source?.component || event.reportingComponent,
              involvedObject.fieldPath,
            ];
            return (
              <li key={id}>
                <span class="note-title line">
                  <Mark level={health?.level ?? 'idle'} />
                  <span class="clip">{reason}</span>
                </span>
                <span class="muted grow">
                  {visibleText(message)}
                  <p class="faint">{visibleText(notes.filter(Boolean).join(' · '))}</p>
                </span>
                <Age ms={timeMs} />
              </li>
            );
          })}
      </ul>
    </Section>
  );
}
