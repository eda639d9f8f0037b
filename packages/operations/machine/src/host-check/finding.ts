import { formatTable } from '@trireme/adapter-terminal';

export type CheckName =
  | 'root'
  | 'cgroups'
  | 'kernel'
  | 'packages'
  | 'ports'
  | 'firewall'
  | 'replicas'
  | 'swap'
  | 'docker'
  | 'selinux'
  | 'clock'
  | 'disk'
  | 'ranges';

export interface Finding {
  readonly check: CheckName;
  /** 'obstacle': the machine cannot do its work. 'warning': it can, with a risk. 'unknown': not measured. */
  readonly status: 'ok' | 'warning' | 'obstacle' | 'unknown';
  readonly message: string;
  readonly remedy?: string;
}

/** A table with a row for each finding, and its remedy below it. */
export function formatFindings(findings: readonly Finding[]): string {
  const rows = findings.flatMap(({ check, status, message, remedy }) => [
    [check, status, message],
    ...(remedy === undefined ? [] : [['', '', `-> ${remedy}`]]),
  ]);
  return formatTable(['CHECK', 'RESULT', 'DETAILS'], rows);
}
