import { existsSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { fromBase64, fromUtf8, utf8 } from '@trireme/base';
import type { NodeFiles } from '@trireme/ports';
import { fileKey, generatedMark, hostsFiles, namedFiles, type Registries } from '@trireme/registries';

const maxFileBytes = 1 << 20;

/**
 * Makes the generated files in containerd's directory of registries equal to the settings, and leaves all other files alone.
 * `data`: that of the Secret. Returns what could not be applied.
 */
export async function writeHostsFiles(
  files: NodeFiles,
  directory: string,
  registries: Registries,
  data: Readonly<Record<string, string>>,
): Promise<readonly string[]> {
  const problems: string[] = [];
  // No registry has this name.
  const certificates = join(directory, '_certificates');
  const isInSecret = (path: string): boolean => Object.hasOwn(data, fileKey(path));
  const keys = namedFiles(registries).filter(isInSecret).map(fileKey);
  if (keys.length > 0) await files.makeDirectory(certificates, { mode: 0o700 });
  for (const key of keys)
    await files.writeFile(join(certificates, key), fromBase64(data[key] ?? '') ?? utf8(''), { mode: 0o600 });
  for (const path of namedFiles(registries).filter((each) => !isInSecret(each))) {
    if (!isAbsolute(path) || !existsSync(path)) problems.push(`${path} is neither in the Secret nor on the node`);
  }

  const wanted = hostsFiles(registries, (path) => (isInSecret(path) ? join(certificates, fileKey(path)) : path));
  for (const [name, text] of wanted) {
    const own = await ownDirectory(files, directory, name);
    if (own) problems.push(`the files in ${own} take precedence over the mirrors and certificates for ${name}`);
    else {
      await files.makeDirectory(join(directory, name), { mode: 0o700 });
      await files.writeFile(join(directory, name, 'hosts.toml'), utf8(text), { mode: 0o600 });
    }
  }

  for (const name of await files.list(directory)) {
    const path = join(directory, name);
    if (wanted.has(name) || !(await isGenerated(files, path))) continue;
    // containerd takes an empty directory as settings too.
    await files.remove((await files.list(path)).length > 1 ? join(path, 'hosts.toml') : path);
  }
  for (const key of await files.list(certificates))
    if (!keys.includes(key)) await files.remove(join(certificates, key));
  return problems;
}

async function isGenerated(files: NodeFiles, directory: string): Promise<boolean> {
  if ((await files.stat(directory))?.type !== 'directory') return false;
  const content = await files.readFile(join(directory, 'hosts.toml'), maxFileBytes);
  return content !== undefined && fromUtf8(content).startsWith(generatedMark);
}

/** The administrator's directory for a registry, if there is one. containerd also finds 'host:5000' as 'host_5000_'. */
async function ownDirectory(files: NodeFiles, directory: string, name: string): Promise<string | undefined> {
  for (const path of [name.replace(/:(\d+)$/, '_$1_'), name].map((each) => join(directory, each))) {
    const hasSettings = (await files.list(path)).some((file) => /^hosts\.toml$|\.(crt|cert)$/.test(file));
    if (hasSettings && !(await isGenerated(files, path))) return path;
  }
  return undefined;
}
