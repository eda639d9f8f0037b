import { type PodSandboxConfig, type PodSandboxStatus, RuntimeError } from '@trireme/ports';
import { endContainer, forgetContainer } from './containers.ts';
import { newId, type Sandbox, type World } from './world.ts';

export function addSandbox(world: World, config: PodSandboxConfig): Sandbox {
  for (const other of world.sandboxes.values()) {
    const same = other.config.uid === config.uid && other.config.attempt === config.attempt;
    if (same) {
      throw new RuntimeError(
        'failed',
        `run pod sandbox ${config.namespace}/${config.name}: attempt ${config.attempt} is reserved for "${other.id}"`,
      );
    }
  }
  const onHost = config.securityContext.namespaces.network === 'node';
  const ips = onHost ? [] : world.ips.allocate();
  if (ips === undefined) {
    throw new RuntimeError(
      'failed',
      `run pod sandbox ${config.namespace}/${config.name}: no address is free in the node's pod range`,
    );
  }
  const sandbox: Sandbox = { id: newId(world.random), config, createdAtMs: world.time.now(), ips, ready: true };
  saveSandbox(world, sandbox);
  return sandbox;
}

/** Ends all containers of the sandbox and releases its address. Can be repeated. */
export function stopSandbox(world: World, sandbox: Sandbox): void {
  for (const container of world.containers.values()) {
    if (container.sandbox === sandbox && container.state !== 'exited') endContainer(world, container, 137, 'Error');
  }
  if (sandbox.ips.length > 0) world.ips.release(sandbox.ips);
  sandbox.ready = false;
  saveSandbox(world, sandbox);
}

export function removeSandbox(world: World, sandbox: Sandbox): void {
  stopSandbox(world, sandbox);
  for (const container of [...world.containers.values()]) {
    if (container.sandbox === sandbox) forgetContainer(world, container.id);
  }
  world.sandboxes.delete(sandbox.id);
  world.sandboxSummaries.delete(sandbox.id);
}

export function sandboxStatus(sandbox: Sandbox): PodSandboxStatus {
  return {
    id: sandbox.id,
    ready: sandbox.ready,
    createdAtMs: sandbox.createdAtMs,
    ips: sandbox.ips,
    networkMode: sandbox.config.securityContext.namespaces.network,
  };
}

/** Must follow each change of a sandbox. */
export function saveSandbox(world: World, sandbox: Sandbox): void {
  const { name, namespace, uid, attempt, labels, annotations } = sandbox.config;
  const { id, ready, createdAtMs } = sandbox;
  world.sandboxes.set(id, sandbox);
  world.sandboxSummaries.set(id, { id, name, namespace, uid, attempt, ready, createdAtMs, labels, annotations });
}
