import type { UsageValues } from '@trireme/telemetry';
import { useLayoutEffect, useState } from 'preact/hooks';
import UPlot from 'uplot';
import { clockText, dayText } from '../model/format.ts';
import { theme } from '../state/preferences.ts';
import { useSize } from '../state/use-size.ts';

export interface ChartProps {
  readonly title: string;
  /** Seconds since the epoch. */
  readonly times: readonly number[];
  readonly lines: readonly { readonly name: string; readonly values: UsageValues }[];
  /** Levels to compare with, such as the limit. */
  readonly levels: Readonly<Record<string, number | undefined>>;
  readonly text: (value: number) => string;
  readonly isBinary?: boolean;
}

const binarySteps = Array.from({ length: 45 }, (_, power) => 2 ** power);
const mostInLegend = 6;

/** A canvas cannot read CSS variables. */
function colourOf(parent: HTMLElement, name: string): string {
  const probe = parent.appendChild(document.createElement('span'));
  probe.style.color = `var(--${name})`;
  const { color } = getComputedStyle(probe);
  probe.remove();
  return color;
}

function draw(parent: HTMLElement, width: number, props: ChartProps, onPoint: (at: number | undefined) => void): UPlot {
  const { times, lines, text } = props;
  const levels = Object.entries(props.levels).flatMap(([name, value]) => (value ? [{ name, value }] : []));
  const colour = (name: string): string => colourOf(parent, name);
  const axis = {
    stroke: colour('faint'),
    font: `11px ${getComputedStyle(parent).fontFamily}`,
    ticks: { show: false },
    grid: { stroke: colour('line'), width: 1 },
  };
  const timeText = (seconds: number): string =>
    clockText(seconds * 1000) === '00:00:00' ? dayText(seconds * 1000) : clockText(seconds * 1000).slice(0, 5);
  const options: UPlot.Options = {
    width,
    height: 168,
    padding: [8, 14, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false }, points: { size: 6 }, sync: { key: 'usage' } },
    scales: { y: { range: (_, __, most) => [0, (most || 1) * 1.1] } },
    axes: [
      { ...axis, size: 24, space: 70, grid: { show: false }, values: (_, ticks) => ticks.map(timeText) },
      {
        ...axis,
        size: 60,
        space: 28,
        values: (_, ticks) => ticks.map((tick) => (tick ? text(tick) : '0')),
        ...(props.isBinary && { incrs: binarySteps }),
      },
    ],
    series: [
      {},
      ...lines.map((_, at) => {
        const stroke = colour(`line-${at % 6}`);
        return {
          stroke,
          width: 1.5,
          points: { show: false },
          ...(lines.length <= 3 && { fill: stroke.replace('rgb', 'rgba').replace(')', ', 0.06)') }),
        };
      }),
      ...levels.map(({ name }) => ({
        stroke: colour(name === 'limit' ? 'red-mark' : 'faint'),
        width: 1,
        dash: [4, 4],
        points: { show: false },
      })),
    ],
    hooks: { setCursor: [({ cursor }) => onPoint(cursor.idx ?? undefined)] },
  };
  const data = [
    [...times],
    ...lines.map(({ values }) => [...values]),
    ...levels.map(({ value }) => times.map(() => value)),
  ];
  return new UPlot(options, data as UPlot.AlignedData, parent);
}

/** Lines over time. The legend shows the values under the pointer, or else the newest. */
export function Chart({ chart }: { readonly chart: ChartProps }) {
  const [ref, { width }] = useSize<HTMLDivElement>();
  const [pointed, setPointed] = useState<number>();
  const themeName = theme.value;
  useLayoutEffect(() => {
    const plot = ref.current && width > 0 && themeName ? draw(ref.current, width, chart, setPointed) : undefined;
    return () => plot?.destroy();
  }, [ref, width, chart, themeName]);
  const { title, lines, levels, text, times } = chart;
  const pointedOf = (values: UsageValues) =>
    (pointed === undefined ? (values.at(-1) ?? values.at(-2)) : values[pointed]) ?? undefined;
  const shown = lines
    .map((line, at) => ({ ...line, at, value: pointedOf(line.values) }))
    .filter(({ value }) => value !== undefined);
  return (
    <section class="chart">
      <div class="section-head">
        <h3>{title}</h3>
        <span class="faint">{pointed !== undefined && clockText((times[pointed] ?? 0) * 1000)}</span>
        <span class="spacer" />
        {Object.entries(levels).map(([name, value]) =>
          value ? (
            <span key={name} class={`level ${name}`}>
              {name} {text(value)}
            </span>
          ) : null,
        )}
      </div>
      <div ref={ref} class="plot" role="img" aria-label={`${title} over time`} />
      <p class="legend">
        {shown.slice(0, mostInLegend).map(({ name, at, value = 0 }) => (
          <span key={at}>
            <i style={{ color: `var(--line-${at % 6})` }} />
            {name} <b>{text(value)}</b>
          </span>
        ))}
        {shown.length > mostInLegend && <span>and {shown.length - mostInLegend} more</span>}
      </p>
    </section>
  );
}
