import { existsSync, mkdirSync, readdirSync, rmdirSync, rmSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathsIn, syncDirectory, writeFileDurably } from '@trireme/adapter-system';
import { type ServicePart, wantedBy } from './unit-file.ts';

/** The files of a service. `root` is '/' except in tests. */
export interface ServiceFiles {
  readonly unitName: string;
  readonly unit: string;
  /** The link that starts the service at each boot, as `systemctl enable` creates it. */
  readonly enabled: string;
  /** Can contain secrets, so only root may read it. */
  readonly environment: string;
  /** The join token. Only root may read it. */
  readonly token: string;
  /** Names the member or node whose data the part needs (data-record.ts). */
  readonly record: string;
}

export function serviceFiles(part: ServicePart, root = '/'): ServiceFiles {
  const unitName = `trireme-${part}.service`;
  const units = join(root, 'etc/systemd/system');
  return {
    unitName,
    unit: join(units, unitName),
    enabled: join(units, 'multi-user.target.wants', unitName),
    environment: join(root, 'etc/trireme', `${part}.env`),
    token: join(root, 'etc/trireme', `${part}.token`),
    record: join(root, 'etc/trireme', `${part}.identity`),
  };
}

/** Without a token, that of an earlier installation is removed. */
export function writeService(
  files: ServiceFiles,
  unitText: string,
  environment: string,
  token: string | undefined,
): void {
  mkdirSync(dirname(files.environment), { recursive: true, mode: 0o700 });
  mkdirSync(dirname(files.unit), { recursive: true });
  writeFileDurably(files.environment, environment, 0o600);
  if (token === undefined) rmSync(files.token, { force: true });
  else writeFileDurably(files.token, `${token}\n`, 0o600);
  writeFileDurably(files.unit, unitText, 0o644);
  disableService(files);
  for (const wanting of wantedBy(unitText)) {
    const directory = join(dirname(files.unit), `${wanting}.wants`);
    mkdirSync(directory, { recursive: true });
    symlinkSync(files.unit, join(directory, files.unitName));
    syncDirectory(directory);
  }
}

function disableService({ unit, unitName, enabled }: ServiceFiles): void {
  rmSync(enabled, { force: true });
  for (const directory of pathsIn(dirname(unit)).filter((path) => path.endsWith('.mount.wants'))) {
    if (!readdirSync(directory).includes(unitName)) continue;
    rmSync(join(directory, unitName));
    if (readdirSync(directory).length === 0) rmdirSync(directory);
  }
}

/** Returns false if the service did not exist. */
export function removeService(files: ServiceFiles): boolean {
  const was = existsSync(files.unit);
  disableService(files);
  for (const file of [files.unit, files.environment, files.token]) rmSync(file, { force: true });
  const directory = dirname(files.environment);
  if (existsSync(directory) && readdirSync(directory).length === 0) rmdirSync(directory);
  return was;
}
