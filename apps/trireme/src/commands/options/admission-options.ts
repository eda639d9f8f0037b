import { resolve } from 'node:path';
import { admissionPluginNames } from '@trireme/apiserver';
import { type Command, InvalidArgumentError } from 'commander';
import { file } from './paths.ts';

/** kube-apiserver's flags for admission plugins, for every command that runs API servers. */
export function withAdmission(command: Command): Command {
  return command
    .option('--enable-admission-plugins <names>', 'admission plugins to run beside the default ones', pluginNames)
    .option('--disable-admission-plugins <names>', 'default admission plugins not to run', pluginNames)
    .option(
      '--admission-control-config-file <file>',
      'an AdmissionConfiguration, for example with defaults for pod security',
      (text) => resolve(file(text)),
    );
}

/** A repeated flag adds to the list, as in kube-apiserver. */
function pluginNames(text: string, before: readonly string[] = []): readonly string[] {
  const names = text.split(',').map((name) => name.trim());
  const unknown = names.find((name) => !admissionPluginNames.includes(name));
  if (unknown === undefined) return [...before, ...names];
  throw new InvalidArgumentError(`There is no plugin '${unknown}'. Choose from ${admissionPluginNames.join(', ')}.`);
}
