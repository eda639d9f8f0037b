import { nearNames } from '@trireme/base';
import { changeableSettings, flagOf } from '@trireme/server';
import { InvalidArgumentError, Option } from 'commander';

export function changeSettingOption(): Option {
  return new Option(
    '--change-setting <flags>',
    "flags that all servers must share, like ingress,runtime-config, or all: the cluster takes this server's values for them",
  ).argParser((text, before: readonly string[] = []) => [...before, ...text.split(',').map(changeableFlag)]);
}

function changeableFlag(text: string): string {
  const flag = text.trim().replace(/^--/, '');
  const known = changeableSettings.map(flagOf);
  if (flag === 'all' || known.includes(flag)) return flag;
  const [near] = nearNames(flag, known);
  throw new InvalidArgumentError(
    `'${flag}' is not a shared setting that can change. ${near ? `Did you mean ${near}?` : `Choose from ${known.join(', ')}.`}`,
  );
}
