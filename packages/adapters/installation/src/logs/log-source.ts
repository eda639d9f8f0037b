import { fstatSync, readFileSync, readlinkSync } from 'node:fs';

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
