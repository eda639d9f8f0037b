/**
 * What commands read from users and print for them: files as people save them, tables and progress.
 */

export { withCommandName } from './command-name.ts';
export { createProgress, type Progress } from './progress.ts';
export { formatBytes, formatDuration, formatTable } from './tables.ts';
export { readUserConfiguration, readUserText } from './user-file.ts';
