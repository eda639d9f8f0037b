import type { ContainerRuntime, NodeFiles } from '@trireme/ports';

export interface LogRotationLimits {
  /** 0: no limit. */
  readonly maxSizeBytes: number;
  /** Includes the current file. */
  readonly maxFiles: number;
}

export const defaultLogLimits: LogRotationLimits = { maxSizeBytes: 10 * 2 ** 20, maxFiles: 5 };

/**
 * Renames a log that exceeds the size limit to `0.log.20260101-000000`, tells the runtime to open a new file, removes the oldest
 * files and compresses the others. The newest one stays as it is, because clients that follow the log still read it.
 */
export async function rotateLog(
  deps: { readonly runtime: ContainerRuntime; readonly files: NodeFiles },
  container: { readonly id: string; readonly logPath: string },
  limits: LogRotationLimits,
  nowMs: number,
): Promise<boolean> {
  const { runtime, files } = deps;
  const path = container.logPath;
  const stat = await files.stat(path);
  if (!stat || limits.maxSizeBytes === 0 || stat.sizeBytes < limits.maxSizeBytes) return false;
  const stamp = new Date(nowMs).toISOString().slice(0, 19).replace(/[-:]/g, '').replace('T', '-');
  const aside = `${path}.${stamp}`;
  await files.rename(path, aside);
  try {
    await runtime.reopenContainerLog(container.id);
  } catch (error) {
    // The runtime still writes to the renamed file, so it gets its name back.
    await files.rename(aside, path);
    throw error;
  }
  const slash = path.lastIndexOf('/');
  const prefix = `${path.slice(slash + 1)}.`;
  const rotated = (await files.list(path.slice(0, slash))).filter((name) => name.startsWith(prefix)).sort();
  const surplus = Math.max(0, rotated.length - (limits.maxFiles - 1));
  for (const name of rotated.slice(0, surplus)) await files.remove(`${path.slice(0, slash)}/${name}`);
  for (const name of rotated.slice(surplus, -1)) {
    if (!name.endsWith('.gz')) await files.compress?.(`${path.slice(0, slash)}/${name}`);
  }
  return true;
}
