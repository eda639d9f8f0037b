import { fromUtf8, parseConnecting } from '@trireme/base';
import type { NodeFiles } from '@trireme/ports';

const maxProcesses = 8;
/** For all processes of a container together. */
const maxDescriptors = 256;
const maxListed = 20;
const maxTableBytes = 65_536;

/** The paths that the processes use, as their container sees them. It reads only the kernel's tables, which no volume can block. */
export async function filesInUse(files: NodeFiles, processIds: readonly number[]) {
  const [written, locked, directories] = [new Set<string>(), new Set<string>(), new Set<string>()];
  const chosen = processIds.slice(0, maxProcesses);
  const read = async (root: string): Promise<void> => {
    directories.add((await files.readLink(`${root}/cwd`)) ?? '/');
    for (const descriptor of await files.list(`${root}/fd`, Math.floor(maxDescriptors / chosen.length))) {
      const path = await files.readLink(`${root}/fd/${descriptor}`);
      if (!path || !/^\/(?!dev\/|proc\/|sys\/)/.test(path) || path.endsWith(' (deleted)')) continue;
      const info = fromUtf8((await files.readFile(`${root}/fdinfo/${descriptor}`, 512)) ?? new Uint8Array());
      if (/^flags:\s+\d*[12]$/m.test(info)) written.add(path);
      if (/^lock:.* WRITE /m.test(info)) locked.add(path);
    }
  };
  // A process can end at any time.
  for (const id of chosen) await read(`/proc/${id}`).catch(() => undefined);
  return { written: [...written].slice(0, maxListed), locked: [...locked], directories: [...directories] };
}

/** The addresses that have not yet answered a connection from the network of the process. */
export async function connectingTo(files: NodeFiles, processId: number) {
  const tables = await Promise.all(
    ['tcp', 'tcp6'].map((name) =>
      files.readFile(`/proc/${processId}/net/${name}`, maxTableBytes).catch(() => undefined),
    ),
  );
  return tables
    .flatMap((table) => (table ? parseConnecting(fromUtf8(table)) : []))
    .slice(0, maxListed)
    .map(({ address, port }) => ({ host: address, port }));
}
