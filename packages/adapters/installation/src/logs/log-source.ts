import { fstatSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';

export const memberParts = ['server', 'audit', 'controllers'] as const;
export const nodeParts = ['agent', 'proxy', 'http-proxy', 'containerd'] as const;

export type MemberPart = (typeof memberParts)[number];
export type NodePart = (typeof nodeParts)[number];

export type LogSource =
  | { readonly type: 'file'; readonly path: string }
  | { readonly type: 'journal'; readonly unit: string }
  /** `why` is a sentence without its full stop. */
  | { readonly type: 'none'; readonly why: string };

/** Where the standard error of this process goes. */
export function ownLog(): LogSource {
  try {
    const stream = fstatSync(2);
    if (stream.isFile()) return { type: 'file', path: readlinkSync('/proc/self/fd/2') };
    // systemd names the journal's socket in this variable. Children inherit it, also if their output goes elsewhere.
    const isJournal = process.env.JOURNAL_STREAM === `${stream.dev}:${stream.ino}`;
    const unit = isJournal ? unitOf(readFileSync('/proc/self/cgroup', 'utf8')) : undefined;
    if (unit) return { type: 'journal', unit };
  } catch {
    // A system without /proc.
  }
  return {
    type: 'none',
    why: 'the process writes its log to a terminal or a pipe. Read it where the process was started',
  };
}

/** The system service of a process, from its /proc/PID/cgroup. */
export function unitOf(cgroups: string): string | undefined {
  return /^\d+:(?:name=systemd)?:\/system\.slice\/(?:[^/\n]+\.slice\/)*([^/\n]+\.service)(?:\/|$)/m.exec(cgroups)?.[1];
}

/** The file of a part in the directory of its member or node. Servers and agents themselves write to standard error. */
export function logFileIn(directory: string, part: Exclude<MemberPart | NodePart, 'server' | 'agent'>): LogSource {
  return { type: 'file', path: join(directory, 'logs', `${part}.log`) };
}
