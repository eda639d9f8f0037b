import { connect, isIP } from 'node:net';
import { bareHost, dialFailure } from '@trireme/base';
import type { ProbeOutcome, Prober, ProbeTarget } from '@trireme/ports';
import { probeGrpc } from './grpc-probe.ts';
import { probeHttp } from './http-probe.ts';

/** Probes from the network of this process. */
export function createProber(): Prober {
  return { http: checked(probeHttp), tcp: checked(probeTcp), grpc: checked(probeGrpc) };
}

/** The API accepts any text as a host. Node would take an empty one for the node itself, and throws for some others. */
function checked<T extends ProbeTarget>(probe: (target: T) => Promise<ProbeOutcome>) {
  return async (target: T): Promise<ProbeOutcome> => {
    const { port } = target;
    const host = bareHost(target.host);
    if (host === '') return { result: 'failure', output: 'the pod has no address' };
    if (!isIP(host) && !/^[\w.-]{1,254}$/.test(host))
      return { result: 'failure', output: `the host ${JSON.stringify(target.host)} is no host name or IP address` };
    if (!Number.isInteger(port) || port < 1 || port > 65_535)
      return { result: 'failure', output: `invalid port number: ${port}` };
    return await probe({ ...target, host });
  };
}

/** Succeeds if the connection opens. */
function probeTcp({ host, port, timeoutMs, signal }: ProbeTarget): Promise<ProbeOutcome> {
  return new Promise((resolve) => {
    const socket = connect({ host, port });
    const finish = (result: 'success' | 'failure', output = ''): void => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', onAbort);
      resolve({ result, output });
      socket.destroy();
    };
    const onAbort = (): void => finish('failure', `dial tcp ${host}:${port}: operation was canceled`);
    const timer = setTimeout(() => finish('failure', `dial tcp ${host}:${port}: i/o timeout`), timeoutMs);
    signal?.addEventListener('abort', onAbort);
    socket.on('connect', () => finish('success'));
    socket.on('error', (error) => finish('failure', dialFailure(error, host, port)));
  });
}
