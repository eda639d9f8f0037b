import type { DiskSpace, PressureStall, StallTime } from '@trireme/ports';
import { type InterfaceUsage, mainInterface } from '../../node/machine-usage.ts';

/** The file system that contains a part of the node. */
export function diskSummary(time: string, { totalBytes, availableBytes, inodes, inodesFree }: DiskSpace): object {
  return { time, availableBytes, capacityBytes: totalBytes, inodesFree, inodes };
}

export function usedOf({ totalBytes, availableBytes, inodes, inodesFree }: DiskSpace): object {
  return { usedBytes: totalBytes - availableBytes, inodesUsed: inodes - inodesFree };
}

/** Repeats the default interface, as upstream. */
export function networkSummary(time: string, all: readonly InterfaceUsage[]): object {
  const interfaces = all.map(({ name, rxBytes, rxErrors, txBytes, txErrors }) => ({
    name,
    rxBytes,
    rxErrors,
    txBytes,
    txErrors,
  }));
  const main = interfaces.find(({ name }) => name === mainInterface(all)?.name);
  return main ? { network: { time, ...main, interfaces } } : {};
}

export function stallSummary({ some, full }: PressureStall): object {
  const of = ({ totalUs, ...averages }: StallTime): object => ({ total: totalUs, ...averages });
  return { full: of(full), some: of(some) };
}
