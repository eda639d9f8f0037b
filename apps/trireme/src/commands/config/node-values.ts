import {
  compareQuantities,
  labelValueErrors,
  qualifiedNameErrors,
  quantityValue,
  resourceUnits,
  tryParseQuantity,
  zeroQuantity,
} from '@trireme/api-machinery';
import type { EvictionSignal, ThresholdValue } from '@trireme/kubelet';
import { forbiddenLabelChanges } from '@trireme/rules/nodes';
import { evictionSignals, type TypeValues, taintEffects } from '@trireme/settings';
import { InvalidArgumentError } from 'commander';

export function labels(text: string, before: TypeValues['labels'] = {}): TypeValues['labels'] {
  const given = Object.fromEntries(itemsOf(text).map((item) => pairOf(item, 'label')));
  const [forbidden] = forbiddenLabelChanges(given);
  if (forbidden === undefined) return { ...before, ...given };
  throw new InvalidArgumentError(
    `A node may not give itself the label ${forbidden}. Use a name outside kubernetes.io and k8s.io, or below node.kubernetes.io, or let an administrator run kubectl label node.`,
  );
}

export function taints(text: string, before: TypeValues['taints'] = []): TypeValues['taints'] {
  const given = itemsOf(text).map((item) => {
    const [pair = '', name, ...more] = item.split(':');
    const effect = taintEffects.find((each) => each === name);
    if (!effect || more.length > 0)
      throw new InvalidArgumentError(
        `"${item}" is not a taint. Write KEY=VALUE:EFFECT or KEY:EFFECT, with ${taintEffects.join(', ')} as the effect.`,
      );
    const [key, value] = pairOf(pair, 'taint');
    return { key, ...(value && { value }), effect };
  });
  return [...before, ...given];
}

function pairOf(item: string, what: string): readonly [string, string] {
  const [key = '', ...rest] = item.split('=').map((part) => part.trim());
  const value = rest.join('=');
  const [problem] = [...qualifiedNameErrors(key), ...labelValueErrors(value)];
  if (problem === undefined) return [key, value];
  throw new InvalidArgumentError(`The ${what} "${item}" is invalid: ${problem}.`);
}

function itemsOf(text: string): readonly string[] {
  return text
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '');
}

/** Parses 'cpu=200m,memory=500Mi,pid=1000', as the kubelet's flag `--system-reserved`. */
export function reservedResources(text: string): TypeValues['reserved'] {
  const amounts = { cpu: 0, memory: 0, pid: 0 };
  for (const entry of text.split(',')) {
    const [, name, value] = /^(cpu|memory|pid)=(.+)$/.exec(entry.trim()) ?? [];
    const quantity = value === undefined ? undefined : tryParseQuantity(value);
    if ((name !== 'cpu' && name !== 'memory' && name !== 'pid') || !quantity || quantity.nanos < 0n) {
      throw new InvalidArgumentError(
        `"${entry}" is not an amount of cpu, memory or pid. Write: cpu=200m,memory=500Mi,pid=1000`,
      );
    }
    amounts[name] = resourceUnits(name, quantity);
  }
  return { cpuMillis: amounts.cpu, memoryBytes: amounts.memory, pids: amounts.pid };
}

/** Parses 'memory.available<1Gi,nodefs.available<10%'. A repeated option adds to the earlier ones. */
export function bySignal<T>(
  separator: '<' | '=',
  example: string,
  parse: (text: string) => T,
): (text: string, before?: ReadonlyMap<EvictionSignal, T>) => ReadonlyMap<EvictionSignal, T> {
  return (text, before) => {
    const entries = text.split(',').filter((entry) => entry.trim() !== '');
    const parsed = entries.map((entry): [EvictionSignal, T] => {
      const [name = '', value, ...more] = entry.split(separator).map((part) => part.trim());
      const signal = evictionSignals.find((known) => known === name);
      if (value === undefined || more.length > 0)
        throw new InvalidArgumentError(`"${entry}" does not have the form ${example}`);
      if (!signal)
        throw new InvalidArgumentError(
          `"${name}" is not an eviction signal. Use one of: ${evictionSignals.join(', ')}`,
        );
      return [signal, parse(value)];
    });
    return new Map([...(before ?? []), ...parsed]);
  };
}

/** Parses '500Mi' or '10%'. */
export function amount(text: string): ThresholdValue {
  const percent = /^(\d+(?:\.\d+)?)%$/.exec(text)?.[1];
  if (percent !== undefined && Number(percent) <= 100) return { share: Number(percent) / 100 };
  const quantity = tryParseQuantity(text);
  if (percent !== undefined || !quantity || compareQuantities(quantity, zeroQuantity) < 0)
    throw new InvalidArgumentError(`"${text}" is not an amount. Write 500Mi or 10%`);
  return { amount: quantityValue(quantity) };
}

/** As an amount. 0% and 100% disable a threshold, and a quantity must be positive. */
export function threshold(text: string): ThresholdValue {
  const value = amount(text);
  if ('share' in value) return value.share === 1 ? { share: 0 } : value;
  if (value.amount > 0) return value;
  throw new InvalidArgumentError(`the threshold "${text}" must be positive. 0% disables a threshold`);
}

export function runtimeSocket(text: string): string {
  const path = text.replace(/^unix:(\/\/)?/, '');
  if (/^\/.*[^/]$/.test(path)) return path;
  throw new InvalidArgumentError('Give the full path of a Unix socket, like unix:///run/containerd/containerd.sock.');
}

export function pids(text: string): number {
  if (/^(-1|[1-9]\d{0,6})$/.test(text)) return Number(text);
  throw new InvalidArgumentError('Give a whole number from 1 to 9999999, or -1 for no limit.');
}
