/**
 * Finds and reads the logs of members and nodes. A request names a part from a fixed list, and never a path.
 *
 * @example
 * import { openLog, ownLog } from '@trireme/adapter-installation/logs';
 *
 * for await (const piece of await openLog(ownLog(), { tail: 20, follow: false })) process.stdout.write(piece);
 */

export { answerLogRequest, logQuery, memberLogsPath, nodeLogsRoot } from './log-request.ts';
export {
  type LogSource,
  logFileIn,
  type MemberPart,
  memberParts,
  type NodePart,
  nodeParts,
  ownLog,
} from './log-source.ts';
export { mostLines, openLog } from './open-log.ts';
