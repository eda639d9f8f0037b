import { dirname, isAbsolute, resolve } from 'node:path';
import { readUserConfiguration } from '@trireme/adapter-terminal';
import { type AdmissionControl, parsePluginConfigurations, type WebhookUsers } from '@trireme/apiserver';
import { CodedError, isJsonObject, type JsonValue, messageOf } from '@trireme/base';
import { readWebhookUsers } from '../access/webhook-kubeconfig.ts';
import type { AdmissionOptions } from '../server-options.ts';

interface PluginConfiguration {
  readonly name?: string;
  readonly configuration?: unknown;
  /** Another file, relative to the first. */
  readonly path?: string;
}

const code = 'invalid-admission-configuration';

/** Reads and checks the files that the options name. */
export function readAdmissionControl(options: AdmissionOptions): AdmissionControl {
  const { enableAdmissionPlugins, disableAdmissionPlugins, admissionControlConfigFile } = options;
  const control: AdmissionControl = {
    enable: enableAdmissionPlugins,
    disable: disableAdmissionPlugins,
    configurations: admissionControlConfigFile ? readConfigurations(admissionControlConfigFile) : {},
  };
  try {
    parsePluginConfigurations(control);
    const mutating = webhookUsersOf(control, 'MutatingAdmissionWebhook');
    const validating = webhookUsersOf(control, 'ValidatingAdmissionWebhook');
    return mutating || validating ? { ...control, webhookUsers: { mutating, validating } } : control;
  } catch (error) {
    throw invalid(admissionControlConfigFile ?? 'the admission plugins', messageOf(error));
  }
}

/** Reads the kubeconfig that the configuration of a webhook plugin names. */
function webhookUsersOf({ configurations }: AdmissionControl, plugin: string): WebhookUsers | undefined {
  const configuration = configurations?.[plugin];
  if (!configuration) return undefined;
  const { apiVersion: _, kind, kubeConfigFile, ...others } = configuration as Readonly<Record<string, unknown>>;
  if (kind !== 'WebhookAdmissionConfiguration') {
    throw new Error(`${plugin}: expected a WebhookAdmissionConfiguration, got ${kind ?? 'no kind'}`);
  }
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) throw new Error(`${plugin}: unknown field "${unknown}"`);
  if (!kubeConfigFile) return undefined;
  if (typeof kubeConfigFile === 'string' && isAbsolute(kubeConfigFile)) return readWebhookUsers(kubeConfigFile);
  throw new Error(
    `${plugin}: kubeConfigFile: Invalid value: ${JSON.stringify(kubeConfigFile)}: must be an absolute file path`,
  );
}

function readConfigurations(file: string): Readonly<Record<string, unknown>> {
  const plugins = readUserConfiguration(file, code, ({ value }) => pluginsOf(value));
  const readBeside = (path: string): unknown =>
    readUserConfiguration(resolve(dirname(file), path), code, ({ value }) => value);
  return Object.fromEntries(
    plugins.map(({ name, configuration, path }) => [name, path ? readBeside(path) : configuration]),
  );
}

function pluginsOf(value: JsonValue): readonly PluginConfiguration[] {
  const { kind, plugins } = isJsonObject(value) ? value : {};
  if (kind !== 'AdmissionConfiguration')
    throw new Error(`its kind is ${kind ?? 'missing'}, not AdmissionConfiguration`);
  const listed = plugins ?? [];
  if (!Array.isArray(listed)) throw new Error('plugins must be a list: begin each plugin with "- "');
  const unnamed = listed.findIndex((plugin) => !(isJsonObject(plugin) && plugin.name));
  if (unnamed >= 0) throw new Error(`a plugin has no name: plugins[${unnamed}]`);
  return listed as readonly PluginConfiguration[];
}

function invalid(file: string, problem: string): Error {
  return new CodedError(code, `read ${file}: ${problem}`);
}
