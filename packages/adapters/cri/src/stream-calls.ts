import { type GrpcChannel, grpcCodes, hasGrpcCode } from '@trireme/adapter-grpc';
import type { CancelSignal, ContainerRuntime, HttpRequest, StreamRequest } from '@trireme/ports';
import { type CriCalls, defaultTimeoutMs } from './calls.ts';
import { toRuntimeError } from './errors.ts';
import { forwardUpgrade } from './forward-upgrade.ts';
import { openTunnel } from './open-tunnel.ts';
import { needsTranslation, translateWebSocket } from './translate-web-socket.ts';

type Part = Required<Pick<ContainerRuntime, 'execSync' | 'stream' | 'tunnel' | 'events'>>;

interface ExecSyncMessage {
  readonly stdout: Uint8Array;
  readonly stderr: Uint8Array;
  readonly exitCode: number;
}

interface EventMessage {
  readonly containerId: string;
  readonly podSandboxStatus: { readonly id: string } | null;
}

export function streamCalls(calls: CriCalls, channel: GrpcChannel): Part {
  return {
    execSync(id, command, timeoutSeconds) {
      // The runtime stops the command at its timeout. The call needs more time to get the answer.
      const timeoutMs = timeoutSeconds > 0 ? timeoutSeconds * 1000 + defaultTimeoutMs : undefined;
      const request = { containerId: id, cmd: command, timeout: timeoutSeconds };
      return calls.runtime<ExecSyncMessage>('ExecSync', request, { timeoutMs });
    },
    async stream(request: StreamRequest, upgrade: HttpRequest) {
      const url = await streamUrl(calls, request);
      if (needsTranslation(request, upgrade)) return translateWebSocket(url, request, upgrade);
      return forwardUpgrade(url, upgrade);
    },
    tunnel: openTunnel,
    events: (signal) => containerEvents(channel, signal),
  };
}

async function streamUrl(calls: CriCalls, request: StreamRequest): Promise<string> {
  // cri-dockerd leaves out the scheme.
  const ask = async (method: string, message: object): Promise<string> =>
    (await calls.runtime<{ readonly url: string }>(method, message)).url.replace(/^\/\//, 'http://');
  if (request.kind === 'port-forward') {
    return ask('PortForward', { podSandboxId: request.sandboxId, port: request.ports });
  }
  const { containerId, stdin, stdout, tty } = request;
  // CRI refuses a separate stderr with a terminal.
  const streams = { containerId, stdin, stdout, stderr: request.stderr && !tty, tty };
  return request.kind === 'exec' ? ask('Exec', { ...streams, cmd: request.command }) : ask('Attach', streams);
}

async function* containerEvents(
  channel: GrpcChannel,
  signal: CancelSignal,
): AsyncGenerator<{ readonly containerId: string; readonly sandboxId: string }> {
  try {
    for await (const event of channel.serverStream<EventMessage>('RuntimeService', 'GetContainerEvents', signal)) {
      yield { containerId: event.containerId, sandboxId: event.podSandboxStatus?.id ?? '' };
    }
  } catch (error) {
    // containerd before 1.7 has no events. The caller then relies on lists.
    if (hasGrpcCode(error, grpcCodes.unimplemented)) return;
    throw toRuntimeError(error);
  }
}
