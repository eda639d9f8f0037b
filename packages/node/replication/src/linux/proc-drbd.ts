import { existsSync, readFileSync } from 'node:fs';
import type { DeviceState, DiskState } from '../copy-facts.ts';

type KernelState = Omit<DeviceState, 'sizeBytes'>;

const connecting =
  /^(Disconnecting|Unconnected|Timeout|BrokenPipe|NetworkFailure|ProtocolError|TearDown|WFConnection|WFReportParams)$/;
const lasting: readonly DiskState[] = ['Diskless', 'Inconsistent', 'Outdated', 'Consistent', 'UpToDate'];

/** Undefined if the kernel has no such device. This runs each second, and only for UTF-8 does Node.js allocate no buffers. */
export function readDevice(minor: number): DeviceState | undefined {
  const state = existsSync('/proc/drbd') ? parseDevice(readFileSync('/proc/drbd', 'utf8'), minor) : undefined;
  try {
    return state && { ...state, sizeBytes: Number(readFileSync(`/sys/block/drbd${minor}/size`, 'utf8')) * 512 };
  } catch {
    // The device is being created or deleted.
    return state && { ...state, sizeBytes: 0 };
  }
}

/** Reads one device in the text of /proc/drbd. */
export function parseDevice(text: string, minor: number): KernelState | undefined {
  const part = text.split(/^ *(?=\d+: cs:)/m).find((each) => each.startsWith(`${minor}: `));
  if (part === undefined) return undefined;
  // A secondary without disk and network is only 'cs:Unconfigured'.
  const [, connection = 'StandAlone', role, peerRole, disk = 'Diskless', peerDisk = '', flag] =
    /cs:(\w+) ro:(\w+)\/(\w+) ds:(\w+)\/(\w+) . ([rs])/.exec(part) ?? [];
  const synced = /sync'ed: *([\d.]+)%/.exec(part)?.[1];
  return {
    connection: connection === 'StandAlone' ? 'standalone' : connecting.test(connection) ? 'connecting' : 'connected',
    isPrimary: role === 'Primary',
    isPeerPrimary: peerRole === 'Primary',
    disk: diskOf(disk),
    peerDisk: diskOf(peerDisk),
    isFrozen: flag === 's',
    syncedPercent: synced === undefined ? undefined : Number(synced),
  };
}

function diskOf(name: string): DiskState {
  return name === 'Failed' ? 'Diskless' : (lasting.find((each) => each === name) ?? 'DUnknown');
}
