import { fullImageName } from '@trireme/base';
import type { ContainerConfig, PodSandboxConfig } from '@trireme/ports';
import type { ImageBehaviour } from './behaviour.ts';
import { addContainer, setState, startContainer } from './containers.ts';
import { addImage, behaviourOf } from './images.ts';
import { saveSandbox } from './sandboxes.ts';
import { type Container, newId, type Sandbox, type World } from './world.ts';

/** The images, sandboxes and containers of another runtime, to be restored in this one. */
export interface RuntimeState {
  readonly images: readonly string[];
  readonly sandboxes: readonly {
    readonly config: PodSandboxConfig;
    readonly ips: readonly string[];
    readonly containers: readonly ContainerRecord[];
  }[];
  /** The errors of images that cannot be pulled. Like `behaviourOf`, they hold only for images without a registered behaviour. */
  readonly pullErrors: ReadonlyMap<string, string>;
  /** Also for containers that start later. */
  readonly behaviourOf: (pod: PodSandboxConfig, container: ContainerConfig) => ImageBehaviour;
}

interface ContainerRecord {
  readonly id: string | undefined;
  readonly config: ContainerConfig;
  readonly startedAtMs: number;
  /** Undefined while it runs. */
  readonly exit: Pick<Container, 'exitCode' | 'reason' | 'finishedAtMs'> | undefined;
}

export function restore(world: World, state: RuntimeState): void {
  const { images, sandboxes, pullErrors } = state;
  world.defaultBehaviour = state.behaviourOf;
  for (const [image, message] of pullErrors) {
    if (!behaviourOf(world, image))
      world.behaviours.set(fullImageName(image), { pullError: { code: 'failed', message } });
  }
  for (const image of images) addImage(world, fullImageName(image));
  for (const { config, ips, containers } of sandboxes) {
    const sandbox: Sandbox = { id: newId(world.random), config, createdAtMs: world.time.now(), ips, ready: true };
    saveSandbox(world, sandbox);
    world.ips.reserve(ips);
    for (const record of containers) restoreContainer(world, sandbox, record);
  }
}

function restoreContainer(world: World, sandbox: Sandbox, { id, config, startedAtMs, exit }: ContainerRecord): void {
  const container = addContainer(world, sandbox, config, id);
  if (exit) setState(world, Object.assign(container, exit), 'exited');
  else startContainer(world, container);
  container.startedAtMs = startedAtMs;
}
