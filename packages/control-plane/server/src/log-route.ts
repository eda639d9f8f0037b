import {
  answerLogRequest,
  type LogSource,
  logFileIn,
  type MemberPart,
  memberLogsPath,
  ownLog,
} from '@trireme/adapter-installation/logs';
import { type MemberRoute, text } from '@trireme/membership/host';
import type { ServerOptions } from './server-options.ts';

/** Streams the logs of this member to administrators. */
export function logRoute({ dataDir, auditLogPath: path }: ServerOptions, ending: AbortSignal): MemberRoute {
  const toOutput = { type: 'none', why: 'the audit log goes to standard output. See ./trireme logs server' } as const;
  const sources: Record<MemberPart, LogSource> = {
    server: ownLog(),
    controllers: logFileIn(dataDir, 'controllers'),
    audit: path === undefined ? logFileIn(dataDir, 'audit') : path === '-' ? toOutput : { type: 'file', path },
  };
  return {
    path: memberLogsPath,
    answer: async (request) =>
      request.method === 'POST' ? answerLogRequest(sources, memberLogsPath, request, ending) : text(405, 'use POST'),
  };
}
