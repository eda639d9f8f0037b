import { type ClientHttp2Session, connect } from 'node:http2';
import { hostPort, utf8 } from '@trireme/base';
import { kubernetesMinor } from '@trireme/base/kubernetes-release';
import { encodeFields, Reader } from '@trireme/base/protobuf';
import type { ProbeOutcome, ProbeTarget } from '@trireme/ports';

const statusNames = ['UNKNOWN', 'SERVING', 'NOT_SERVING', 'SERVICE_UNKNOWN'];
/** A gRPC message follows one byte of flags and four bytes of length. */
const frameHeadBytes = 5;
const statusTag = 0x08;
/** As in Go's gRPC client. */
const maxAnswerBytes = 4 << 20;

/** Calls grpc.health.v1.Health/Check without TLS. */
export function probeGrpc(target: ProbeTarget & { readonly service: string }): Promise<ProbeOutcome> {
  const { host, port, timeoutMs, signal, service } = target;
  const address = hostPort(host, port);
  return new Promise((resolve) => {
    const session = connect(`http://${address}`);
    const finish = (result: 'success' | 'failure', output: string): void => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', onAbort);
      resolve({ result, output });
      session.destroy();
    };
    const unreachable = (): void => {
      const within = `${timeoutMs / 1000}s`;
      finish('failure', `timeout: failed to connect service "${address}" within ${within}: context deadline exceeded`);
    };
    const onAbort = (): void => finish('failure', 'context canceled');
    const timer = setTimeout(unreachable, timeoutMs);
    signal?.addEventListener('abort', onAbort);
    session.on('error', (error) =>
      finish('failure', `error: failed to connect service "${address}": ${error.message}`),
    );
    session.on('connect', () => check(session, service, timeoutMs, finish));
  });
}

function check(
  session: ClientHttp2Session,
  service: string,
  timeoutMs: number,
  finish: (result: 'success' | 'failure', output: string) => void,
): void {
  const stream = session.request({
    ':method': 'POST',
    ':path': '/grpc.health.v1.Health/Check',
    'content-type': 'application/grpc',
    te: 'trailers',
    'grpc-timeout': `${Math.max(1, Math.round(timeoutMs))}m`,
    'user-agent': `kube-probe/1.${kubernetesMinor}`,
  });
  const parts: Buffer[] = [];
  let code = '';
  let message = '';
  const takeStatus = (headers: Readonly<Record<string, unknown>>): void => {
    code = String(headers['grpc-status'] ?? code);
    message = String(headers['grpc-message'] ?? message);
  };
  stream.on('response', takeStatus);
  stream.on('trailers', takeStatus);
  let sizeBytes = 0;
  stream.on('data', (part: Buffer) => {
    sizeBytes += part.length;
    if (sizeBytes <= maxAnswerBytes) parts.push(part);
    else finish('failure', `error: health rpc probe failed: the answer is larger than ${maxAnswerBytes} bytes`);
  });
  stream.on('error', (error) => finish('failure', `error: health rpc probe failed: ${error.message}`));
  stream.on('end', () => {
    if (code === '12') {
      const what = 'this server does not implement the grpc health protocol (grpc.health.v1.Health)';
      return finish('failure', `error: ${what}: ${message}`);
    }
    if (code !== '0') return finish('failure', `error: health rpc probe failed: code ${code}: ${message}`);
    const status = statusNames[servingStatus(Buffer.concat(parts))] ?? 'UNKNOWN';
    if (status === 'SERVING') return finish('success', '');
    finish('failure', `service unhealthy (responded with "${status}")`);
  });
  stream.end(frame(service));
}

function frame(service: string): Buffer {
  const message = encodeFields([[1, utf8(service)]]);
  const head = Buffer.alloc(frameHeadBytes);
  head.writeUInt32BE(message.length, 1);
  return Buffer.concat([head, message]);
}

/** The status in an answer. It is 0, UNKNOWN, if the field is absent or the message is invalid. */
function servingStatus(body: Buffer): number {
  try {
    const reader = new Reader(body, frameHeadBytes);
    return reader.tag() === statusTag ? reader.int32() : 0;
  } catch {
    return 0;
  }
}
