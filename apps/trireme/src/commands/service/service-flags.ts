import { resolve } from 'node:path';
import type { ServicePart } from '@trireme/adapter-installation';
import type { ServiceRequest } from '@trireme/machine/service';
import { readToken } from '@trireme/membership/node';
import type { OptionsOf } from '@trireme/settings';
import type { Command } from 'commander';
import { SettingOption } from '../config/setting-option.ts';

/**
 * Checks the flags as the command itself does at its start. Removes the token from them, because all users of the machine can
 * read a process's arguments.
 */
export async function serviceFlags(
  program: Command,
  part: ServicePart,
  given: readonly string[],
): Promise<Omit<ServiceRequest, 'line' | 'print' | 'start'>> {
  const command = program.commands.find((each) => each.name() === part);
  if (!command) throw new Error(`there is no command ${part}`);
  command.action(() => undefined);
  await program.parseAsync([part, ...given], { from: 'user' });
  const flags: string[] = [];
  for (let i = 0; i < given.length; i++) {
    const [name = '', ...inline] = (given[i] ?? '').split('=');
    const option = command.options.find(({ long }) => long === name);
    if (!option?.required) {
      flags.push(given[i] ?? '');
      continue;
    }
    const value = inline.length > 0 ? inline.join('=') : (given[++i] ?? '');
    if (name === '--token' || name === '--token-file') continue;
    const path = option instanceof SettingOption ? option.absolute(value, '.') : resolve(value);
    if (path !== value || path.startsWith('/')) flags.push(name, path);
    else flags.push(...(inline.length > 0 ? [`${name}=${value}`] : [name, value]));
  }
  const options = command.opts<OptionsOf<'agent'>>();
  return { part, dataDir: options.dataDir, flags, token: readToken(options), shutdownMs: options.shutdownGracePeriod };
}
