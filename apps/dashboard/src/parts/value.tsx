import { wildcardOf } from '@trireme/rules/acme';
import { type ComponentChildren, createContext, Fragment } from 'preact';
import { useContext, useState } from 'preact/hooks';
import { readHost } from '../api/request.ts';
import { expiryHealth } from '../model/control-plane.ts';
import { fields, type Lookup, state, type Value, words } from '../model/details/value.ts';
import { momentText, visibleText } from '../model/format.ts';
import { titleOf } from '../model/kinds.ts';
import { refreshes, serverNowMs } from '../state/cluster.ts';
import { atMs } from '../state/location.ts';
import { useLists } from '../state/use-lists.ts';
import { useLoad } from '../state/use-load.ts';
import { ObjectLink } from './object-link.tsx';
import { Status } from './status.tsx';

type Of<Type> = Extract<Value, { readonly type: Type }>;

/** For links that name no namespace. */
export const LinkNamespace = createContext<string | undefined>(undefined);

const firstRows = 50;

/** A list that cannot be read gives "Unknown", so it never looks empty. Undefined while it loads. */
export function useLookup(wanted: Value | Lookup): Value {
  const isLookup = typeof wanted === 'object' && wanted.type === 'lookup';
  const { rows, forbidden, error, isLoading } = useLists(isLookup ? wanted.kinds : [], isLookup ? wanted.query : {});
  if (!isLookup) return wanted;
  const where = wanted.query.namespace ?? 'the whole cluster';
  if (forbidden.length > 0) return `Unknown: you may not list ${forbidden.map(titleOf).join(', ')} in ${where}.`;
  if (error) return `Unknown: ${error.message}`;
  return isLoading ? undefined : wanted.valueFor(rows.map(({ object }) => object as never));
}

function Fold({ summary, open }: Of<'fold'>) {
  const [isOpen, setOpen] = useState(false);
  return (
    <details class="fold" onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>{visibleText(summary)}</summary>
      {isOpen && <Drawn value={open()} />}
    </details>
  );
}

function Link({ to }: Of<'link'>) {
  const namespace = useContext(LinkNamespace);
  return (
    <ObjectLink to={{ ...to, namespace: to.namespace ?? namespace }} class="link">
      {visibleText(to.name)}
    </ObjectLink>
  );
}

function Table({ columns, rows }: Of<'table'>) {
  const [count, setCount] = useState(firstRows);
  return (
    <div class="records">
      <table>
        <thead>
          <tr>
            {columns.map((name) => (
              <th key={name}>{visibleText(name)}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.slice(0, count).map((cells, row) => (
            <tr key={row}>
              {columns.map((name, at) => (
                <td key={name} data-column={visibleText(name)} class={/^\S{1,24}$/.test(`${cells[at]}`) ? 'short' : ''}>
                  <Drawn value={cells[at]} />
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {rows.length > count && (
        <button type="button" class="button quiet" onClick={() => setCount(rows.length)}>
          Show all {rows.length}
        </button>
      )}
    </div>
  );
}

function Certificate({ path, hosts }: Of<'certificate'>) {
  const isPast = atMs.value !== undefined;
  const { value, error } = useLoad(
    isPast ? undefined : path,
    (signal) =>
      readHost<{ names: string[]; validFrom?: string; validUntil?: string }>(`./certificate${path}`, { signal }),
    Math.floor(refreshes.value / 6),
  );
  if (isPast) return <p class="muted">Certificates are shown only for the present.</p>;
  if (!value) return error ? <p class="muted">The certificate is unknown: {visibleText(error.message)}</p> : null;
  const { validFrom = '', validUntil, names } = value;
  const faults = [
    ...(Date.parse(validFrom) > serverNowMs() ? ['Not valid yet'] : []),
    ...hosts
      .filter((host) => !names.some((name) => [host, wildcardOf(host)].includes(name.toLowerCase())))
      .map((host) => `Does not cover ${host}`),
  ];
  const expiry = validUntil && state(expiryHealth({ name: path, atMs: Date.parse(validUntil) }, serverNowMs()));
  return (
    <Drawn value={fields({ State: words(faults.map((word) => state({ level: 'failing', word }))) ?? expiry }, value)} />
  );
}

function Fields({ fields }: Of<'fields'>) {
  return (
    <dl class="facts">
      {fields.map(([label, value]) => (
        <Fragment key={label}>
          <dt>{visibleText(label)}</dt>
          <dd>
            <Drawn value={value} />
          </dd>
        </Fragment>
      ))}
    </dl>
  );
}

const groupClasses = { words: 'words', lines: 'rows', chips: 'chips', boxes: 'boxed', heading: 'words heading' };

export function Drawn({ value }: { readonly value: Value }): ComponentChildren {
  if (typeof value !== 'object') return value ? <span class="text">{visibleText(value)}</span> : null;
  if (value.type === 'fields') return <Fields {...value} />;
  if (value.type === 'table') return <Table {...value} />;
  if (value.type === 'fold') return <Fold {...value} />;
  if (value.type === 'link') return <Link {...value} />;
  if (value.type === 'certificate') return <Certificate {...value} />;
  if (value.type === 'status') return <Status health={value.health} />;
  if (value.type === 'time')
    return <time dateTime={new Date(value.ms).toISOString()}>{momentText(value.ms, serverNowMs())}</time>;
  if (value.type === 'share')
    return (
      <span class={`portion ${value.percent >= 90 ? 'waiting' : ''}`} style={{ '--percent': `${value.percent}%` }}>
        {value.text} <span class="faint">({value.percent}%)</span>
      </span>
    );
  return (
    <ul class={groupClasses[value.type]}>
      {value.items.map((item, at) => (
        <li key={at} class={value.type === 'chips' ? 'chip' : undefined}>
          <Drawn value={item} />
        </li>
      ))}
    </ul>
  );
}
