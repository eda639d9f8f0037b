import { getOwn, utf8 } from '@trireme/base';
import type { NodeFiles } from '@trireme/ports';

export interface SimulatedMachine {
  readonly totalMemoryBytes: number;
  usage(): { readonly bootedAtMs: number; readonly cpuCoreNanoSeconds: number; readonly memoryBytes: number };
}

/** Adds the files of /proc from which the kubelet reads the usage of its machine. Written files replace them. */
export function withProcFiles<F extends NodeFiles>(files: F, machine: SimulatedMachine): F {
  const texts: Readonly<Record<string, () => string>> = {
    '/proc/stat': () => {
      const { bootedAtMs, cpuCoreNanoSeconds } = machine.usage();
      return `cpu  ${Math.round(cpuCoreNanoSeconds / 1e7)} 0 0 0 0 0 0 0 0 0\nbtime ${Math.floor(bootedAtMs / 1000)}\n`;
    },
    '/proc/meminfo': () => {
      const { totalMemoryBytes } = machine;
      const free = totalMemoryBytes - machine.usage().memoryBytes;
      const lines = Object.entries({ MemTotal: totalMemoryBytes, MemFree: free, MemAvailable: free });
      return lines.map(([name, bytes]) => `${name}: ${Math.floor(bytes / 1024)} kB\n`).join('');
    },
  };
  return {
    ...files,
    readFile: async (path, limitBytes) => {
      const text = getOwn(texts, path);
      return (await files.readFile(path, limitBytes)) ?? (text && utf8(text()).slice(0, limitBytes));
    },
  };
}
