import { connect } from 'node:net';
import { dialFailure } from '@trireme/base';
import type { ProbeOutcome, Prober, ProbeTarget } from '@trireme/ports';
import { probeGrpc } from './grpc-probe.ts';
import { probeHttp } from './http-probe.ts';

/** Probes from the network of this process. */
export function createProber(): Prober {
  return { http: probeHttp, tcp: probeTcp, grpc: probeGrpc };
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
