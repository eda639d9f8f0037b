import type { ApiObject } from '@trireme/schema';
import { type Usage as UsageAnswer, type UsageSeries, usagePath } from '@trireme/telemetry';
import { ChartLine } from 'lucide';
import { useMemo, useState } from 'preact/hooks';
import { read } from '../api/request.ts';
import { bytesText, coresText, countText, dayMs, hourMs, spanText } from '../model/format.ts';
import { podsOf } from '../model/pods-of.ts';
import { isoTime } from '../model/route.ts';
import { spans } from '../model/time-scale.ts';
import { Empty, Failure, Loading } from '../parts/empty.tsx';
import { freshness, serverNowMs } from '../state/cluster.ts';
import { atMs } from '../state/location.ts';
import { useLoad } from '../state/use-load.ts';
import { Chart, type ChartProps } from './chart.tsx';

function chartsOf({ start, stepSeconds, series: unordered }: UsageAnswer): readonly ChartProps[] {
  const firstKnown = ({ memory }: UsageSeries): number => memory.findIndex((value) => value !== null);
  const series = unordered.toSorted((a, b) => firstKnown(b) - firstKnown(a));
  const times = (series[0]?.cpu ?? []).map((_, at) => Date.parse(start) / 1000 + at * stepSeconds);
  const nameOf = ({ pod, node }: UsageSeries): string => (series.length > 1 ? pod.slice(-5) : pod || node);
  const linesOf = (measure: 'cpu' | 'memory' | 'networkReceived' | 'networkSent' | 'disk') =>
    series.map((each) => ({ name: nameOf(each), values: each[measure] }));
  const newest = series[0];
  const levelsOf = (measure: 'cpu' | 'memory') => ({
    request: newest?.requests[measure],
    [newest?.pod ? 'limit' : 'capacity']: newest?.limits[measure],
  });
  const rate = { times, levels: {}, text: (bytes: number) => `${bytesText(bytes)}/s`, isBinary: true };
  return [
    { title: 'CPU', times, lines: linesOf('cpu'), levels: levelsOf('cpu'), text: coresText },
    { title: 'Memory', times, lines: linesOf('memory'), levels: levelsOf('memory'), text: bytesText, isBinary: true },
    { title: 'Network in', lines: linesOf('networkReceived'), ...rate },
    { title: 'Network out', lines: linesOf('networkSent'), ...rate },
    { title: 'Disk', lines: linesOf('disk'), ...rate, text: bytesText },
  ].filter(({ lines }) => lines.some(({ values }) => values.some((value) => value !== null)));
}

/** Charts of a node, or of each pod of an object, up to the moment shown. */
export function Usage({ object }: { readonly object: ApiObject }) {
  const [spanMs, setSpanMs] = useState<number>(hourMs);
  const { namespace, name } = object.metadata;
  const scope = object.kind === 'Node' ? ({ level: 'node', node: name } as const) : { namespace, ...podsOf(object) };
  const { value, error } = useLoad(
    'usage',
    (signal) =>
      read<UsageAnswer>(
        usagePath({ ...scope, since: isoTime((atMs.value ?? serverNowMs()) - spanMs), until: isoTime(atMs.value) }),
        { signal },
      ),
    `${freshness.value} ${spanMs}`,
  );
  const charts = useMemo(() => value && chartsOf(value), [value]);
  if (error?.code === 404) return <Empty icon={ChartLine} title="This cluster records no usage" />;
  if (error) return <Failure error={error} />;
  const restarts = value?.series.flatMap((each) => each.restarts).reduce<number>((sum, count) => sum + (count ?? 0), 0);
  return (
    <div class="fill">
      <div class="tools">
        <span class="segments">
          {spans.map((span) => (
            <button type="button" key={span} aria-pressed={span === spanMs} onClick={() => setSpanMs(span)}>
              {span === dayMs ? '24h' : spanText(span)}
            </button>
          ))}
        </span>
        <span class="spacer" />
        {restarts ? <span class="pill waiting">{countText(restarts, 'restart')}</span> : null}
      </div>
      {value?.unread.map(({ node, message }) => (
        <p key={node} class="banner waiting">
          {node}: {message}
        </p>
      ))}
      {!charts ? (
        <Loading />
      ) : charts.length === 0 ? (
        <Empty
          icon={ChartLine}
          title="Nothing was measured in this time"
          text="The first values come a minute after a container starts."
        />
      ) : (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it.
        <div class="sections" tabIndex={0}>
          {charts.map((chart) => (
            <Chart key={chart.title} chart={chart} />
          ))}
        </div>
      )}
    </div>
  );
}
