import { existsSync } from 'node:fs';
import { createNodeDisk, openNodeLevel } from '@trireme/adapter-disk';
import { createSystemTime } from '@trireme/adapter-system';
import { CodedError, messageOf } from '@trireme/base';
import { silentLogger } from '@trireme/ports';
import { type RestoreDeps, storedRevision } from '@trireme/store';

/** Opens the data of a member that does not run. LevelDB allows one process only, so this fails while the member runs. */
export async function withMemberData<T>(
  directories: { readonly log: string; readonly state: string },
  use: (deps: RestoreDeps) => Promise<T>,
): Promise<T> {
  const level = await openNodeLevel(directories.state).catch((cause: unknown) => {
    throw openError(directories.state, cause);
  });
  try {
    const disk = await createNodeDisk(directories.log);
    return await use({ disk, level, time: createSystemTime(), logger: silentLogger });
  } finally {
    await level.close();
  }
}

/** The revision of a stored state. Undefined if it is missing or damaged. Throws if a running member has it open. */
export async function revisionIn(state: string): Promise<number | undefined> {
  if (!existsSync(state)) return undefined;
  try {
    const level = await openNodeLevel(state);
    return await storedRevision({ level, time: createSystemTime() }).finally(() => level.close());
  } catch (cause) {
    if (isLocked(cause)) throw openError(state, cause);
    return undefined;
  }
}

function openError(state: string, cause: unknown): CodedError {
  const why = isLocked(cause)
    ? 'a running member uses it. Stop the member first'
    : `${messageOf(cause)}. Check the directory`;
  return new CodedError('cannot-open', `open the data in ${state}: ${why}.`, { cause });
}

function isLocked(error: unknown): boolean {
  return error instanceof Error && (error.cause as { readonly code?: string } | undefined)?.code === 'LEVEL_LOCKED';
}
