import { createHash } from 'node:crypto';
import { copyFileSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { run } from './run.ts';

const installMs = 900_000;

/**
 * Installs npm packages that only some commands need in the user's cache, once for each version of their lockfile, and returns
 * the directory. `manifests` holds package.json, package-lock.json and .npmrc. `prepare` completes a new installation.
 */
export async function installLocked(
  name: string,
  manifests: string,
  prepare?: (directory: string) => Promise<void>,
): Promise<string> {
  const lock = readFileSync(join(manifests, 'package-lock.json'));
  const cache = process.env.XDG_CACHE_HOME || join(homedir(), '.cache');
  const directory = join(cache, 'trireme', name, createHash('sha256').update(lock).digest('hex').slice(0, 16));
  if (existsSync(directory)) return directory;
  const unfinished = `${directory}.${process.pid}`;
  rmSync(unfinished, { recursive: true, force: true });
  mkdirSync(unfinished, { recursive: true });
  for (const file of ['package.json', 'package-lock.json', '.npmrc'])
    copyFileSync(join(manifests, file), join(unfinished, file));
  const { code, stderr } = await run('npm', ['ci', '--prefer-offline'], {
    cwd: unfinished,
    // npm trusts the CAs that the system trusts.
    env: { NODE_USE_SYSTEM_CA: '1' },
    timeoutMs: installMs,
  });
  if (code !== 0) throw new Error(`install the ${name}: npm ci ended with ${code}: ${stderr}`);
  await prepare?.(unfinished);
  renameSync(unfinished, directory);
  return directory;
}
