import { createPrivateKey, X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { dirname, isAbsolute, resolve } from 'node:path';
import { readUserText } from '@trireme/adapter-terminal';
import { CodedError, messageOf, toBase64, utf8 } from '@trireme/base';
import { fileKey, namedFiles, readRegistries, registriesKey } from '@trireme/registries';

export interface RegistriesFile {
  /** For the Secret: the settings, and the certificates and keys that they name. */
  readonly data: Readonly<Record<string, string>>;
  readonly warnings: readonly string[];
}

/** `path`: '-' for standard input. */
export function readRegistriesFile(path: string): RegistriesFile {
  const text = readUserText(path === '-' ? 0 : path);
  try {
    const { registries, warnings } = readRegistries(text);
    if (registries.mirrors.size + registries.hosts.size === 0) {
      throw new Error(`it has no entry below mirrors or configs${warnings.map((each) => `; ${each}`).join('')}`);
    }
    const keys = [...registries.hosts.values()].map(({ client }) => client?.keyFile);
    const texts = new Map([[registriesKey, text]]);
    const absent: string[] = [];
    for (const name of namedFiles(registries)) {
      const file = resolve(dirname(path), name);
      if (isAbsolute(name) && !existsSync(file))
        absent.push(`${name} is not on this machine, so each node must have it`);
      else if (texts.has(fileKey(name)))
        throw new Error(`the name ${name} is too close to that of another file: rename it`);
      else texts.set(fileKey(name), readPem(file, keys.includes(name)));
    }
    const data = Object.fromEntries([...texts].map(([key, content]) => [key, toBase64(utf8(content))]));
    return { data, warnings: [...warnings, ...absent] };
  } catch (cause) {
    throw new CodedError('bad-registries', `read ${path === '-' ? 'standard input' : path}: ${messageOf(cause)}`, {
      cause,
    });
  }
}

function readPem(file: string, isKey: boolean): string {
  if (!existsSync(file)) throw new Error(`${file} does not exist`);
  try {
    const text = readUserText(file);
    if (isKey) createPrivateKey(text);
    else new X509Certificate(text);
    return text;
  } catch (cause) {
    const wanted = isKey ? 'a private key without a passphrase' : 'a certificate';
    throw new Error(`${file} must be a readable file with ${wanted}, in PEM format`, { cause });
  }
}
