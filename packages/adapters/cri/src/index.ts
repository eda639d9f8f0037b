/**
 * Implements the container runtime port with the Container Runtime Interface v1, for containerd and other runtimes.
 *
 * @example
 * import { createCriRuntime } from '@trireme/adapter-cri';
 *
 * const runtime = createCriRuntime({ socketPath: '/run/containerd/containerd.sock' });
 * console.log((await runtime.version()).version);
 * runtime.close();
 */
export { type CriRuntime, createCriRuntime } from './cri-runtime.ts';
export { isUnimplemented } from './errors.ts';
