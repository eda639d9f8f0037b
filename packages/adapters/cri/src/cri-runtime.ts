import { createGrpcChannel } from '@trireme/adapter-grpc';
import { type ContainerRuntime, type Logger, silentLogger } from '@trireme/ports';
import { createCriCalls } from './calls.ts';
import { containerCalls } from './container-calls.ts';
import { createCriCodec } from './cri-codec.ts';
import { imageCalls } from './image-calls.ts';
import { sandboxCalls } from './sandbox-calls.ts';
import { streamCalls } from './stream-calls.ts';

export interface CriRuntimeOptions {
  /** The unix socket of containerd or another runtime with CRI v1. */
  readonly socketPath: string;
  readonly logger?: Logger | undefined;
}

export interface CriRuntime extends ContainerRuntime {
  /** Undefined if the runtime does not tell, as containerd 1.x. */
  cgroupDriver(): Promise<'systemd' | 'cgroupfs' | undefined>;
  /** Closes the connection; running calls fail. Can be repeated. */
  close(): void;
}

/**
 * A container runtime over CRI v1. Connects with the first call. While the runtime is down, calls fail with the code
 * `unavailable`. It reconnects on its own.
 *
 * Exec, attach and port-forward use the runtime's streaming server, which listens on loopback. So this process must run in
 * the network namespace of the runtime. Tunnels to pods start there too.
 */
export function createCriRuntime(options: CriRuntimeOptions): CriRuntime {
  const { socketPath, logger = silentLogger } = options;
  const channel = createGrpcChannel(socketPath, () => {
    logger.log('debug', 'connecting to the container runtime', { socketPath });
    return createCriCodec();
  });
  const calls = createCriCalls(channel);
  return {
    ...sandboxCalls(calls),
    ...containerCalls(calls),
    ...streamCalls(calls, channel),
    ...imageCalls(calls),
    async cgroupDriver() {
      type Answer = { readonly linux: { readonly cgroupDriver: string } | null };
      const answer = await calls.runtime<Answer>('RuntimeConfig', {}).catch(() => undefined);
      if (!answer?.linux) return undefined;
      return answer.linux.cgroupDriver === 'SYSTEMD' ? 'systemd' : 'cgroupfs';
    },
    close: () => channel.close(),
  };
}
