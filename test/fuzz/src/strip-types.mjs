import { stripTypeScriptTypes } from 'node:module';
import { coveredPaths } from './targets.ts';

const paths = [...coveredPaths.values()].flat();

/** A module hook that runs before Jazzer's, which instruments only JavaScript. */
export async function load(url, context, nextLoad) {
  const loaded = await nextLoad(url, context);
  if (loaded.format !== 'module-typescript' || !paths.some((path) => url.includes(path))) return loaded;
  return { format: 'module', source: stripTypeScriptTypes(Buffer.from(loaded.source).toString()) };
}
