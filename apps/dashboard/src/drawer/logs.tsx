import type { ApiObject } from '@trireme/schema';
import type { Pod } from '@trireme/schema/types/core/v1';
import { ArrowDownToLine, Download, PanelBottom, RefreshCw, ScrollText, Search, TextWrap } from 'lucide';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { clockText } from '../model/format.ts';
import { literal, piecesOf } from '../model/log-text.ts';
import { podsOf } from '../model/pods-of.ts';
import { podSpecOf } from '../model/relations.ts';
import { isoTime } from '../model/route.ts';
import { Empty, Failure, Loading } from '../parts/empty.tsx';
import { Icon, IconButton } from '../parts/icon.tsx';
import { atMs } from '../state/location.ts';
import { openInDock } from '../state/overlays.ts';
import { type NumberedLine, useLogs } from '../state/use-logs.ts';

interface LineProps {
  readonly line: NumberedLine;
  readonly search: string;
  readonly source: string;
  readonly colour: number;
}

function Line({ line, search, source, colour }: LineProps) {
  return useMemo(() => {
    const marked = (text: string) =>
      search
        ? text
            .split(new RegExp(`(${literal(search)})`, 'i'))
            .map((part, at) => (at % 2 ? <mark key={at}>{part}</mark> : part))
        : text;
    return (
      <div class="log-line">
        <time title={line.time}>{clockText(Date.parse(line.time))}</time>
        {source && (
          <span
            class={`log-source series-${colour % 6}`}
            title={`${line.pod}, container ${line.container}, on ${line.node}`}
          >
            {source}
          </span>
        )}
        <span>
          {piecesOf(line.text).map(({ text, style }, at) => (
            <span key={at} class={style}>
              {marked(text)}
            </span>
          ))}
        </span>
      </div>
    );
  }, [line, search, source, colour]);
}

function download(name: string, lines: readonly NumberedLine[]): void {
  const text = lines.map(({ time, pod, container, text }) => `${time} ${pod}/${container} ${text}\n`).join('');
  const link = Object.assign(document.createElement('a'), {
    href: URL.createObjectURL(new Blob([text])),
    download: `${name}.log`,
  });
  link.click();
  URL.revokeObjectURL(link.href);
}

/** The logs of all pods of an object, merged by time, up to the moment shown. */
export function Logs({ object, isDocked }: { readonly object: ApiObject; readonly isDocked?: boolean }) {
  const [search, setSearch] = useState('');
  const [container, setContainer] = useState('');
  const [wraps, setWraps] = useState(true);
  const [isAtEnd, setAtEnd] = useState(true);
  const [attempt, setAttempt] = useState(0);
  const scroller = useRef<HTMLDivElement>(null);
  const colours = useRef(new Map<string, number>()).current;
  const { namespace = '', name = '' } = object.metadata;
  // The log of a single pod is read again when one of its containers starts.
  const runs = (object as Pod).status?.containerStatuses?.map(({ containerID }) => containerID);
  const isLive = atMs.value === undefined;
  const query = {
    ...podsOf(object),
    container: container || undefined,
    grep: search ? `(?i)${literal(search)}` : undefined,
    tail: 500,
    follow: isLive,
    until: isoTime(atMs.value),
  };
  const { lines: all, gaps, phase, error } = useLogs(namespace, query, `${attempt} ${runs}`);
  const lines = search ? all.filter(({ text }) => text.toLowerCase().includes(search.toLowerCase())) : all;
  const { initContainers = [], containers = [] } = podSpecOf(object) ?? {};
  const names = [...initContainers, ...containers].map((each) => each.name);
  const sourceOf = (line: NumberedLine): string =>
    [object.kind !== 'Pod' && line.pod.slice(-5), names.length > 1 && !container && line.container]
      .filter(Boolean)
      .join(' ');
  for (const line of lines) if (!colours.has(sourceOf(line))) colours.set(sourceOf(line), colours.size);
  useLayoutEffect(() => {
    if (isAtEnd) scroller.current?.scrollTo({ top: scroller.current.scrollHeight });
  });
  return (
    <div class="fill">
      <div class="tools">
        <label class="field grow">
          <Icon of={Search} />
          <input
            aria-label="Search the logs"
            placeholder="Search"
            value={search}
            onInput={({ currentTarget }) => setSearch(currentTarget.value)}
          />
        </label>
        {names.length > 1 && (
          <select
            aria-label="Container"
            value={container}
            onChange={({ currentTarget }) => setContainer(currentTarget.value)}
          >
            <option value="">All containers</option>
            {names.map((each) => (
              <option key={each}>{each}</option>
            ))}
          </select>
        )}
        {isLive && phase === 'ended' && (
          <IconButton of={RefreshCw} label="The stream has ended. Read again" onClick={() => setAttempt(attempt + 1)} />
        )}
        <IconButton of={TextWrap} label="Wrap lines" isPressed={wraps} onClick={() => setWraps(!wraps)} />
        <IconButton
          of={ArrowDownToLine}
          label="Stay at the end"
          isPressed={isAtEnd}
          onClick={() => setAtEnd(!isAtEnd)}
        />
        <IconButton of={Download} label="Download these lines" onClick={() => download(name, lines)} />
        {!isDocked && (
          <IconButton of={PanelBottom} label="Keep in the dock" onClick={() => openInDock({ type: 'logs', object })} />
        )}
      </div>
      {[
        ...gaps,
        ...(error && lines.length > 0
          ? [`${error.message}${phase === 'reconnecting' ? ' Connecting again…' : ''}`]
          : []),
      ].map((gap) => (
        <p key={gap} class="banner waiting">
          {gap}
        </p>
      ))}
      {lines.length > 0 ? (
        <div
          ref={scroller}
          class={`log ${wraps ? 'wraps' : ''}`}
          role="log"
          aria-live="off"
          aria-label={`Logs of ${name}`}
          // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it.
          tabIndex={0}
          onScroll={({ currentTarget: each }) => setAtEnd(each.scrollHeight - each.scrollTop - each.clientHeight < 24)}
        >
          {lines.map((line) => (
            <Line
              key={line.id}
              line={line}
              search={search}
              source={sourceOf(line)}
              colour={colours.get(sourceOf(line)) ?? 0}
            />
          ))}
        </div>
      ) : error ? (
        <Failure error={error} />
      ) : phase === 'loading' ? (
        <Loading />
      ) : (
        <Empty
          icon={ScrollText}
          title={search ? `No line contains "${search}"` : 'No lines yet'}
          text={isLive && phase === 'open' ? 'New lines appear as they are written.' : undefined}
        />
      )}
    </div>
  );
}
