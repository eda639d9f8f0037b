import { join } from 'node:path';
import type { LogSource } from './log-source.ts';

export const memberParts = ['server', 'audit', 'controllers'] as const;
export const nodeParts = ['agent', 'proxy', 'http-proxy', 'containerd'] as const;

export type MemberPart = (typeof memberParts)[number];
export type NodePart = (typeof nodeParts)[number];

/** The file of a part in the directory of its member or node. Servers and agents themselves write to standard error. */
export function logFileIn(directory: string, part: Exclude<MemberPart | NodePart, 'server' | 'agent'>): LogSource {
  return { type: 'file', path: join(directory, 'logs', `${part}.log`) };
}
