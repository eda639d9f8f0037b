import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

/**
 * A directory in the user's cache, which `fill` fills once for each `recipe`. It is filled in place, because packages of
 * conda-forge hold their own path.
 */
export async function cached(
  name: string,
  recipe: unknown,
  fill: (directory: string) => Promise<unknown>,
): Promise<string> {
  const cache = process.env.XDG_CACHE_HOME || join(homedir(), '.cache');
  const hash = createHash('sha256').update(JSON.stringify(recipe)).digest('hex').slice(0, 12);
  const directory = join(cache, 'trireme/ecosystem', `${name.replace(/[^\w.-]/g, '-')}-${hash}`);
  if (existsSync(`${directory}.done`) && existsSync(directory)) return directory;
  console.error(`getting ${name}`);
  for (const path of [`${directory}.done`, directory]) rmSync(path, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  await fill(directory);
  writeFileSync(`${directory}.done`, JSON.stringify(recipe));
  return directory;
}
