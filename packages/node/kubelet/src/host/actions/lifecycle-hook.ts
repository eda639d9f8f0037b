import { boundedSeconds } from '@trireme/api-machinery';
import { fromUtf8, hostPort, messageOf } from '@trireme/base';
import { kubernetesMinor } from '@trireme/base/kubernetes-release';
import type { EventRecorder } from '@trireme/client';
import {
  type CancelSignal,
  type ContainerRuntime,
  type HttpProbe,
  type Prober,
  sleep,
  type Timers,
} from '@trireme/ports';
import type { Container, LifecycleHandler, Pod } from '@trireme/schema/types/core/v1';
import { containerReference } from '../../identity.ts';
import { httpProbeOf, portNumber } from '../probes/probe-target.ts';

export interface HookDeps {
  readonly runtime: ContainerRuntime;
  readonly prober: Prober;
  readonly time: Timers;
  readonly recorder: EventRecorder;
}

export interface HookTarget {
  readonly pod: Pod;
  readonly containerId: string;
  readonly container: Container;
  readonly podIp: string;
}

/** Runs a postStart or preStop handler. Resolves to the reason of its failure, or undefined. */
export async function runHook(
  { runtime, prober, time, recorder }: HookDeps,
  handler: LifecycleHandler,
  { pod, containerId, container, podIp }: HookTarget,
  timeoutMs: number,
  signal: CancelSignal,
): Promise<string | undefined> {
  if (handler.sleep) {
    await sleep(time, Math.min(timeoutMs, boundedSeconds(handler.sleep.seconds) * 1000), signal);
    return undefined;
  }
  if (handler.exec) return runCommand(runtime, containerId, handler.exec.command ?? [], timeoutMs);
  if (handler.httpGet) {
    const request = httpProbeOf(handler.httpGet, container, podIp, timeoutMs);
    if (!request) return `port "${handler.httpGet.port}" is not a port of the container`;
    const onFallback = (message: string): void =>
      recorder.event(containerReference(pod, container.name), 'Warning', 'LifecycleHTTPFallback', message);
    return sendRequest(prober, { ...request, signal }, onFallback);
  }
  if (handler.tcpSocket) {
    const port = portNumber(handler.tcpSocket.port, container);
    if (port === undefined) return `port "${handler.tcpSocket.port}" is not a port of the container`;
    const outcome = await prober.tcp({ host: handler.tcpSocket.host || podIp, port, timeoutMs, signal });
    return outcome.result === 'success' ? undefined : outcome.output;
  }
  return undefined;
}

/** As upstream, any answer counts, whatever its status is, and a server without TLS is asked again without credentials. */
async function sendRequest(
  prober: Prober,
  request: HttpProbe,
  onFallback: (message: string) => void,
): Promise<string | undefined> {
  const hasAgent = request.headers.some(({ name }) => name.toLowerCase() === 'user-agent');
  const agent = { name: 'User-Agent', value: `kube-lifecycle/1.${kubernetesMinor}` };
  const headers = hasAgent ? request.headers : [...request.headers, agent];
  const outcome = await prober.http({ ...request, headers });
  if (outcome.result === 'success' || outcome.status !== undefined) return undefined;
  if (!outcome.lacksTls) return outcome.output;
  const harmless = headers.filter(({ name }) => name.toLowerCase() !== 'authorization');
  if ((await prober.http({ ...request, scheme: 'http', headers: harmless })).status === undefined)
    return outcome.output;
  const address = hostPort(request.host, request.port);
  onFallback(`request to HTTPS lifecycle hook ${address} got HTTP response, retry with HTTP succeeded`);
  return undefined;
}

async function runCommand(
  runtime: ContainerRuntime,
  containerId: string,
  command: readonly string[],
  timeoutMs: number,
): Promise<string | undefined> {
  try {
    const { exitCode, stdout, stderr } = await runtime.execSync(containerId, command, Math.ceil(timeoutMs / 1000));
    if (exitCode === 0) return undefined;
    return `command '${command.join(' ')}' exited with ${exitCode}: ${fromUtf8(stderr) || fromUtf8(stdout)}`;
  } catch (error) {
    return `command '${command.join(' ')}' could not be run: ${messageOf(error)}`;
  }
}
