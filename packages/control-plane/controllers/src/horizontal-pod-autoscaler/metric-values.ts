import { formatQuantity, milliQuantity, parseQuantity, parseTime, quantityMilliValue } from '@trireme/api-machinery';
import { getOwn, messageOf, parseDurationMs } from '@trireme/base';
import type { ApiAnswer } from '../controller.ts';
import type { PodValue, PodValues } from './pod-groups.ts';
import { NoCountError } from './replica-count.ts';

/** An item of PodMetricsList in metrics.k8s.io. */
interface PodMetrics {
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly timestamp: string;
  readonly window: string;
  readonly containers: readonly { readonly name: string; readonly usage: Readonly<Record<string, string>> }[];
}

/** An item of MetricValueList in custom.metrics.k8s.io. Version v1beta1 has `window`. */
interface MetricValue {
  /** An adapter may leave it out for the metric of a single object. */
  readonly describedObject?: { readonly name: string };
  readonly timestamp: string;
  readonly windowSeconds?: number;
  readonly window?: number;
  readonly value: string;
}

interface ExternalMetricValue {
  readonly value: string;
}

/** The usage of a resource by pods, or by one of their containers. */
export function resourceValues(answer: ApiAnswer, resource: string, container: string | undefined): PodValues {
  const found = readItems(answer, 'resource metrics API', (items: readonly PodMetrics[]) =>
    items.flatMap(({ metadata, timestamp, window, containers }): (readonly [string, PodValue])[] => {
      const own = containers.filter(({ name }) => container === undefined || name === container);
      if (container !== undefined && own.length === 0) {
        const pod = `${metadata.namespace}/${metadata.name}`;
        throw new NoCountError(`container ${container} not present in metrics for pod ${pod}`);
      }
      const amounts = own.map(({ usage }) => getOwn(usage, resource));
      // A pod whose containers are not all measured counts as missing.
      if (amounts.includes(undefined)) return [];
      const milli = amounts.reduce((sum, amount) => sum + milliOf(amount ?? '0'), 0);
      return [
        [metadata.name, { milli, measuredAtMs: parseTime(timestamp) ?? 0, windowMs: parseDurationMs(window) ?? 0 }],
      ];
    }),
  );
  return new Map(found);
}

export function customValues(answer: ApiAnswer): PodValues {
  const found = readItems(answer, 'custom metrics API', (items: readonly MetricValue[]) =>
    items.map(({ describedObject, timestamp, windowSeconds, window, value }): readonly [string, PodValue] => [
      describedObject?.name ?? '',
      {
        milli: milliOf(value),
        measuredAtMs: parseTime(timestamp) ?? 0,
        windowMs: (windowSeconds ?? window ?? 60) * 1000,
      },
    ]),
  );
  return new Map(found);
}

/** The sum of all values with the name. */
export function externalMilli(answer: ApiAnswer): number {
  return readItems(answer, 'external metrics API', (items: readonly ExternalMetricValue[]) =>
    items.reduce((sum, { value }) => sum + milliOf(value), 0),
  );
}

export function milliOf(quantity: string): number {
  return quantityMilliValue(parseQuantity(quantity));
}

export function milliText(milli: number): string {
  return formatQuantity(milliQuantity(milli));
}

/** Other programs can serve these metrics, so the answer can have any content. */
function readItems<Item, T>(answer: ApiAnswer, from: string, read: (items: readonly Item[]) => T): T {
  if (!answer.ok) throw new NoCountError(`unable to fetch metrics from ${from}: ${answer.message}`);
  const { items = [] } = answer.body as { readonly items?: readonly Item[] };
  if (items.length === 0) throw new NoCountError(`no metrics returned from ${from}`);
  try {
    return read(items);
  } catch (error) {
    if (error instanceof NoCountError) throw error;
    throw new NoCountError(`unable to fetch metrics from ${from}: ${messageOf(error)}`);
  }
}
