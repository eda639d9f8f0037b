import type { NodePaths } from '@trireme/adapter-containerd';
import { rethrowWithout } from '@trireme/base';
import { machineLoopbackVariable } from '@trireme/membership';
import type { ContainerRuntime } from '@trireme/ports';
import { pullLogins, type Registries } from '@trireme/registries';
import type { AgentOptions } from '../agent-options.ts';
import type { NodeRuntime } from '../node-runtime.ts';
import { keepRegistries, type RegistriesDeps } from './keep-registries.ts';

/** The same runtime, whose pulls follow the cluster's settings for registries from now on. */
export function withClusterRegistries(
  deps: Omit<RegistriesDeps, 'files'>,
  node: NodeRuntime,
  paths: NodePaths,
  options: AgentOptions,
): NodeRuntime {
  const registries = keepRegistries(
    { ...deps, files: node.files },
    {
      nodeName: paths.node,
      directory: options.containerRuntimeEndpoint ? undefined : paths.registryConfig,
      loopbackProxy: process.env[machineLoopbackVariable] ? options.pullProxy : undefined,
    },
  );
  return { ...node, runtime: withRegistryLogins(node.runtime, registries) };
}

/**
 * Tries the cluster's passwords for a pull, after the pod's own. The first error is the one that counts. It goes to the pod's
 * events, so passwords that the registry's answer quotes are hidden.
 */
export function withRegistryLogins(runtime: ContainerRuntime, registries: () => Promise<Registries>): ContainerRuntime {
  return {
    ...runtime,
    async pullImage(image, auth, options) {
      const settings = await registries();
      const logins = [...(auth ? [auth] : []), ...pullLogins(settings, image)];
      const errors: unknown[] = [];
      for (const login of logins.length > 0 ? logins : [undefined]) {
        try {
          return await runtime.pullImage(image, login, options);
        } catch (error) {
          errors.push(error);
        }
      }
      const tokens = [...settings.hosts.values()].flatMap(({ bearerToken }) => bearerToken ?? []);
      const passwords = logins.flatMap(({ username, password, identityToken = '' }) => [
        password,
        identityToken,
        `${username}:${password}`,
      ]);
      return rethrowWithout([...tokens, ...passwords])(errors[0]);
    },
  };
}
