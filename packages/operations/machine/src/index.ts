/**
 * Makes a machine a server and a node that start at boot, and removes both again. The commands load the entry points `./setup`,
 * `./service` and `./uninstall` when they run.
 */

export type { FlagReader, SetupRequest, UninstallOptions } from './setup-request.ts';
