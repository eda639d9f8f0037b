import { fullImageName } from '@trireme/base';
import { type ImageInfo, RuntimeError, type RuntimeErrorCode, sleep } from '@trireme/ports';
import type { ImageBehaviour } from './behaviour.ts';
import { type Container, fakeDigest, type World } from './world.ts';

const megabyte = 1024 * 1024;

/** Not root, so that pods with `runAsNonRoot` can start. Many real images have such a user. */
const defaultUid = 65_532;

/** The registered behaviour for an image name or id. A behaviour without a tag applies to all tags. */
export function behaviourOf(world: World, image: string): ImageBehaviour | undefined {
  const full = nameOf(world, image) ?? fullImageName(image);
  const untagged = full.replace(/(@[^/]*|:[^/:]*)$/, '');
  return world.behaviours.get(full) ?? world.behaviours.get(untagged);
}

export function behaviourOfContainer(
  world: World,
  { sandbox, config }: Pick<Container, 'sandbox' | 'config'>,
): ImageBehaviour | undefined {
  return behaviourOf(world, config.image) ?? world.defaultBehaviour?.(sandbox.config, config);
}

export function nameOf(world: World, image: string): string | undefined {
  const full = fullImageName(image);
  if (world.images.has(full)) return full;
  for (const [name, id] of world.images) if (id === image) return name;
  return undefined;
}

/** The key for the behaviour of an image. Without a tag, the key applies to all tags. */
export function behaviourKey(image: string): string {
  const full = fullImageName(image);
  return full.endsWith(':latest') && !image.endsWith(':latest') ? full.slice(0, -':latest'.length) : full;
}

export async function pullImage(world: World, image: string): Promise<string> {
  if (!/^[a-z0-9][\w.\-/:@]*$/.test(image)) {
    throw new RuntimeError('image-invalid-name', `failed to parse image name: couldn't parse image name "${image}"`);
  }
  const full = fullImageName(image);
  const behaviour = behaviourOf(world, image);
  await sleep(world.time, behaviour?.pullDelayMs ?? world.delays.pullMs);
  const failure = behaviour?.pullError ?? (behaviour ? undefined : missingImage(world, full));
  if (failure) throw new RuntimeError(failure.code, failure.message);
  return addImage(world, full);
}

/** Returns the id. */
export function addImage(world: World, fullName: string): string {
  const id = fakeDigest(fullName);
  world.images.set(fullName, id);
  return id;
}

function missingImage(world: World, full: string): { code: RuntimeErrorCode; message: string } | undefined {
  if (world.missingImages === 'pull') return undefined;
  return {
    code: 'image-not-found',
    message: `failed to pull and unpack image "${full}": failed to resolve reference "${full}": ${full}: not found`,
  };
}

export function imageInfo(world: World, image: string): ImageInfo | undefined {
  const name = nameOf(world, image);
  const digest = name && world.images.get(name);
  if (!name || !digest) return undefined;
  const behaviour = behaviourOf(world, name);
  const repository = name.replace(/(@[^/]*|:[^/:]*)$/, '');
  return {
    id: digest,
    repoTags: name.includes('@') ? [] : [name],
    repoDigests: [`${repository}@${digest}`],
    sizeBytes: behaviour?.sizeBytes ?? 4 * megabyte,
    uid: behaviour?.uid ?? (behaviour?.username === undefined ? defaultUid : undefined),
    username: behaviour?.username,
  };
}
