import { fromBase64, isJsonObject } from '@trireme/base';
import type { Node, Secret } from '@trireme/schema/types/core/v1';
import { type ReadRegistries, readRegistries } from './read-registries.ts';
import { noRegistries } from './registries.ts';

/** The key of the settings in their Secret. Its other keys are certificates and private keys. */
export const registriesKey = 'registries.yaml';

/** The key in the Secret for a file that the settings name: '/etc/ca.crt' is '_etc_ca.crt'. */
export function fileKey(path: string): string {
  return path.replace(/^\.|[^\w.-]/g, '_').slice(-253);
}

/** The settings in the Secret; none without a Secret. Throws as `readRegistries` does. */
export function registriesIn(secret: Secret | undefined): ReadRegistries {
  if (!secret) return { registries: noRegistries, warnings: [] };
  const encoded = secret.data?.[registriesKey];
  if (encoded === undefined) throw new Error(`it has no key ${registriesKey}`);
  return readRegistries(fromBase64(encoded) ?? '');
}

/** The annotation of a Node with its `RegistriesReport` as JSON. Absent if the node has no settings. */
export const registriesAnnotation = 'trireme.dev/registries';

export interface RegistriesReport {
  /** The resourceVersion of the Secret that the node has read. */
  readonly version: string;
  /** What the node could not apply. They never quote a password. */
  readonly problems: readonly string[];
}

export function registriesReportOf({ metadata }: Node): RegistriesReport | undefined {
  try {
    const report: unknown = JSON.parse(metadata.annotations?.[registriesAnnotation] ?? '');
    if (!isJsonObject(report) || !Array.isArray(report.problems)) return undefined;
    return { version: String(report.version), problems: report.problems.map(String) };
  } catch {
    return undefined;
  }
}
