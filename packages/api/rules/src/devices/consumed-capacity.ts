import { formatQuantity, tryParseQuantity } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import type { Device, DeviceCapacity } from '@trireme/schema/types/resource/v1';
import { nanosOf } from './inventory.ts';

/**
 * What a request takes of each capacity of a device, rounded up as the device's policy says. Undefined if the device cannot give
 * that much, even if it is free.
 */
export function consumedCapacity(
  { capacity = {} }: Device,
  requests: Readonly<Record<string, string>> = {},
): Readonly<Record<string, string>> | undefined {
  if (Object.keys(requests).some((name) => !Object.hasOwn(capacity, name))) return undefined;
  const consumed: [string, string][] = [];
  for (const [name, own] of Object.entries(capacity)) {
    const requested = getOwn(requests, name);
    const amount = requested === undefined ? (own.requestPolicy?.default ?? own.value) : roundedUp(requested, own);
    if (amount === undefined || nanosOf(amount) < 0n || nanosOf(amount) > nanosOf(own.value)) return undefined;
    consumed.push([name, amount]);
  }
  return Object.fromEntries(consumed);
}

function roundedUp(requested: string, { requestPolicy = {} }: DeviceCapacity): string | undefined {
  const { validRange, validValues = [] } = requestPolicy;
  const wanted = nanosOf(requested);
  if (validValues.length > 0) return validValues.find((value) => nanosOf(value) >= wanted);
  if (!validRange) return requested;
  const min = nanosOf(validRange.min);
  if (wanted <= min) return validRange.min;
  const step = tryParseQuantity(validRange.step ?? '0');
  const amount = step?.nanos
    ? formatQuantity({ ...step, nanos: min + ((wanted - min + step.nanos - 1n) / step.nanos) * step.nanos })
    : requested;
  return validRange.max !== undefined && nanosOf(amount) > nanosOf(validRange.max) ? undefined : amount;
}
