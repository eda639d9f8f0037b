import type { Image } from '../image.ts';
import { debianPackages } from '../sources/debian.ts';

export const postgresName = 'ecosystem.test/postgresql:17';

/** Debian's PostgreSQL with its tools on the PATH, and a shell. Run it as the user 26. */
export async function postgresImage(): Promise<Image> {
  return {
    name: postgresName,
    base: await debianPackages({ suite: 'trixie', packages: ['postgresql-17'], dependencies: true }),
    texts: { '/etc/passwd': 'postgres:x:26:26::/var/lib/postgresql:/bin/sh\n' },
    env: { PATH: '/usr/lib/postgresql/17/bin:/usr/bin' },
    shell: true,
  };
}
