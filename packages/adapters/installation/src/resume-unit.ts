import { mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { syncDirectory, writeFileDurably } from '@trireme/adapter-system';
import { serviceFiles } from './service-files.ts';
import { quoteArgument, type ServicePart } from './unit-file.ts';

function resumeFiles(part: ServicePart) {
  const { unit, enabled, unitName } = serviceFiles(part);
  const name = `trireme-upgrade-${part}.service`;
  return { after: unitName, unit: join(dirname(unit), name), enabled: join(dirname(enabled), name) };
}

/**
 * Makes the next boot run `command`, which continues the restart of a server or an agent. The unit is separate from that of the part,
 * because the program on trial may not start at all. `directory`: the part's data.
 */
export function writeResumeUnit(part: ServicePart, command: readonly string[], directory: string): void {
  const { after, unit, enabled } = resumeFiles(part);
  const text = `[Unit]
Description=Trireme: continue the interrupted upgrade of the ${part}
Wants=network-online.target
After=network-online.target ${after}
RequiresMountsFor=${quoteArgument(directory)}

[Service]
Type=exec
ExecStart=${command.map(quoteArgument).join(' ')}

[Install]
WantedBy=multi-user.target
`;
  writeFileDurably(unit, text, 0o644);
  enableDurably(unit, enabled);
}

export function removeResumeUnit(part: ServicePart): void {
  const { unit, enabled } = resumeFiles(part);
  for (const file of [enabled, unit]) rmSync(file, { force: true });
}

/** As `systemctl enable`, and the link survives a power cut. */
export function enableDurably(unit: string, link: string): void {
  mkdirSync(dirname(link), { recursive: true });
  try {
    symlinkSync(unit, link);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  }
  syncDirectory(dirname(link));
}
