import { type PowerOptions, runPower } from '@trireme/upgrade/node';
import { confirm } from '../../terminal/confirm.ts';
import type { ClusterOptions } from '../options/index.ts';
import { printRun } from '../upgrade/print-upgrade.ts';

export type PowerFlags = Omit<PowerOptions, 'type' | 'confirm'> & ClusterOptions & { readonly yes?: boolean };

export function printPower(type: PowerOptions['type'], flags: PowerFlags): Promise<void> {
  const options = { ...flags, type, confirm: async (question: string) => flags.yes || confirm(question) };
  return printRun(type, `A ${type} that has begun goes on. To follow it: ./trireme reboot --status`, (say) =>
    runPower(flags.target({ accepts: 'node' }), options, say),
  );
}
