import type { ApiObject } from '@trireme/schema';
import type { ConfigMap, Event, Pod } from '@trireme/schema/types/core/v1';
import { Eye, EyeOff } from 'lucide';
import { Fragment } from 'preact';
import { useState } from 'preact/hooks';
import { cellText } from '../model/columns.ts';
import { countText, visibleText } from '../model/format.ts';
import { conditionsOf, containerHealth } from '../model/health.ts';
import { podSpecOf } from '../model/relations.ts';
import type { Row } from '../model/rows.ts';
import { decodeValue, isSecret, lastApplied, mask } from '../model/secrets.ts';
import { Icon } from '../parts/icon.tsx';
import { ObjectLink } from '../parts/object-link.tsx';
import { Mark, Status } from '../parts/status.tsx';
import { Age } from '../parts/text.tsx';
import type { ListState } from '../state/live-list.ts';
import { useLists } from '../state/use-lists.ts';
import { Section } from './section.tsx';

interface Props {
  readonly object: ApiObject;
}

const shownElsewhere = ['Name', 'Age', 'Created At', 'Status', 'Containers', 'Images', 'Object'];

/** The columns of `kubectl get -o wide`, so every kind has its main facts. */
export function Facts({ row, definitions }: { readonly row: Row; readonly definitions: ListState['definitions'] }) {
  const facts = definitions
    .map(({ name }, at) => [name, visibleText(cellText(row.cells[at]))] as const)
    .filter(([name, text]) => text && !shownElsewhere.includes(name));
  const involved = row.object.kind === 'Event' ? (row.object as Event).involvedObject : undefined;
  const { labels = {}, annotations = {} } = row.object.metadata;
  const notes = Object.entries(annotations).filter(([name]) => name !== lastApplied);
  if (facts.length + Object.keys(labels).length + notes.length === 0) return null;
  return (
    <Section title="Details">
      <dl class="facts">
        {involved && (
          <>
            <dt>Object</dt>
            <dd>
              <ObjectLink to={{ ...involved, apiVersion: involved.apiVersion ?? 'v1', kind: involved.kind ?? '' }} />
            </dd>
          </>
        )}
        {facts.map(([name, text]) => (
          <Fragment key={name}>
            <dt>{name}</dt>
            <dd>{name === 'Node' ? <ObjectLink to={{ apiVersion: 'v1', kind: 'Node', name: text }} /> : text}</dd>
          </Fragment>
        ))}
        {(
          [
            ['Labels', Object.entries(labels)],
            ['Annotations', notes],
          ] as const
        ).map(
          ([title, pairs]) =>
            pairs.length > 0 && (
              <Fragment key={title}>
                <dt>{title}</dt>
                <dd class="chips">
                  {pairs.map(([name, value]) => (
                    <span key={name} class="chip">
                      <span class="muted">{name}=</span>
                      {visibleText(value.length > 200 ? `${value.slice(0, 200)}…` : value)}
                    </span>
                  ))}
                </dd>
              </Fragment>
            ),
        )}
      </dl>
    </Section>
  );
}

export function ContainerList({ object }: Props) {
  const { initContainers = [], containers = [] } = podSpecOf(object) ?? {};
  const { initContainerStatuses = [], containerStatuses = [] } = (object as Pod).status ?? {};
  if (containers.length === 0) return null;
  const amounts = (title: string, given: object = {}): readonly string[] =>
    Object.keys(given).length === 0
      ? []
      : [
          `${title} ${Object.entries(given)
            .map(([name, amount]) => `${amount} ${name}`)
            .join(', ')}`,
        ];
  return (
    <Section title="Containers">
      <ul class="boxed">
        {[...initContainers, ...containers].map(({ name, image = '', resources, ports = [] }, at) => {
          const status = [...initContainerStatuses, ...containerStatuses].find((each) => each.name === name);
          const notes = [
            ...(at < initContainers.length ? ['init'] : []),
            ...ports.map(({ containerPort }) => `port ${containerPort}`),
            ...amounts('requests', resources?.requests),
            ...amounts('limits', resources?.limits),
            ...(status?.restartCount ? [countText(status.restartCount, 'restart')] : []),
          ];
          return (
            <li key={name}>
              <div class="line">
                <b>{name}</b>
                <span class="muted clip grow" title={image}>
                  {visibleText(image)}
                </span>
                <Status health={status && containerHealth(status)} />
              </div>
              {notes.length > 0 && <p class="faint">{notes.join(' · ')}</p>}
            </li>
          );
        })}
      </ul>
    </Section>
  );
}

/** The entries of a ConfigMap or a Secret. A Secret's values are not in the page until the user asks. */
export function Data({ object }: Props) {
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
            <b>{name}</b>
            <pre>{visibleText(isSecret(object) ? (isRevealed ? decodeValue(value) : mask) : value)}</pre>
          </li>
        ))}
      </ul>
    </Section>
  );
}

export function Conditions({ object }: Props) {
  const conditions = conditionsOf(object);
  if (conditions.length === 0) return null;
  return (
    <Section title="Conditions">
      <ul class="notes">
        {conditions.map(({ type, status, reason, message, lastTransitionTime = '' }) => (
          <li key={type}>
            <span class="note-title clip">{type}</span>
            <span class="note-state">{String(status)}</span>
            <span class="muted grow">{visibleText(String(message ?? reason ?? ''))}</span>
            <Age ms={Date.parse(lastTransitionTime)} />
          </li>
        ))}
      </ul>
    </Section>
  );
}

export function Events({ object: { metadata, kind } }: Props) {
  const { rows } = useLists(kind === 'Event' ? [] : ['events'], {
    namespace: metadata.namespace,
    fieldSelector: `involvedObject.name=${metadata.name},involvedObject.kind=${kind}`,
  });
  if (rows.length === 0) return null;
  return (
    <Section title="Events">
      <ul class="notes">
        {rows
          .toSorted((a, b) => b.timeMs - a.timeMs)
          .slice(0, 12)
          .map(({ id, object, health, timeMs }) => {
            const { message = '', count = 1, reason } = object as Event;
            return (
              <li key={id}>
                <span class="note-title line">
                  <Mark level={health?.level ?? 'idle'} />
                  <span class="clip">{reason}</span>
                </span>
                <span class="muted grow">
                  {visibleText(message)}
                  {count > 1 && ` (${count} times)`}
                </span>
                <Age ms={timeMs} />
              </li>
            );
          })}
      </ul>
    </Section>
  );
}
