import { connect, isIP } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { concatBytes, dialFailure, fromUtf8, messageOf } from '@trireme/base';
import { BodyReader, type ByteType, type Fields, HeadReader, parseLooseHead, type ResponseHead } from '@trireme/http1';
import type { ProbeTarget } from '@trireme/ports';

interface Answer {
  readonly status: number;
  readonly fields: Fields;
  /** Its beginning. */
  readonly body: string;
}

interface Failure {
  readonly problem: string;
  readonly lacksTls?: boolean;
}

/** The limits of Go's client, and of upstream's probes. */
const maxHeadBytes = 10 << 20;
const maxBodyBytes = 10 * 1024;
const buffers: ByteType<Buffer> = {
  empty: Buffer.alloc(0),
  latin1: (bytes, from, to) => bytes.toString('latin1', from, to),
};
/** OpenSSL reports one of these when it reads 'HTTP/' as the head of a record. */
const notTls = /^ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG)$/;

/**
 * Sends a request without a body on a connection of its own. Node's client refuses answers that Go's client accepts, such as
 * those of shell scripts. `head`: each character is a byte.
 */
export function sendHead(
  { host, port, timeoutMs, signal }: ProbeTarget,
  tls: { readonly name: string } | undefined,
  head: string,
): Promise<Answer | Failure> {
  return new Promise((resolve) => {
    const servername = tls && /^[\w.-]{1,253}$/.test(tls.name) && !isIP(tls.name) ? tls.name : '';
    // The probe connects by address, which the certificate of a pod does not name.
    const socket = tls ? connectTls({ host, port, servername, rejectUnauthorized: false }) : connect({ host, port });
    const reader = createAnswerReader();
    const finish = (result: Answer | Failure): void => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', onAbort);
      resolve(result);
      socket.destroy();
    };
    const onAbort = (): void => finish({ problem: 'context canceled' });
    const timer = setTimeout(
      () => finish({ problem: 'context deadline exceeded (Client.Timeout exceeded while awaiting headers)' }),
      Math.max(0, timeoutMs),
    );
    signal?.addEventListener('abort', onAbort);
    socket.on('data', (chunk: Buffer) => {
      try {
        if (reader.read(chunk)) finish(reader.answer() ?? { problem: 'EOF' });
      } catch (error) {
        finish(reader.answer() ?? { problem: `malformed HTTP response: ${messageOf(error)}` });
      }
    });
    socket.on('error', (error: NodeJS.ErrnoException) => {
      if (notTls.test(error.code ?? ''))
        finish({ problem: 'http: server gave HTTP response to HTTPS client', lacksTls: true });
      else finish(reader.answer() ?? { problem: dialFailure(error, host, port) });
    });
    socket.on('close', () => finish(reader.answer() ?? { problem: 'EOF' }));
    socket.on(tls ? 'secureConnect' : 'connect', () => socket.write(head, 'latin1'));
  });
}

/** `read` returns true when enough has arrived. `answer` is undefined before the final head. A body that breaks off counts. */
function createAnswerReader(): { read(chunk: Buffer): boolean; answer(): Answer | undefined } {
  const heads = new HeadReader(buffers, { maxBytes: maxHeadBytes, allowsBareLf: true });
  const parts: Buffer[] = [];
  let sizeBytes = 0;
  let head: ResponseHead | undefined;
  let body: BodyReader<Buffer> | undefined;
  return {
    read(chunk) {
      let rest = chunk;
      while (!body) {
        const found = heads.read(rest);
        if (!found) return false;
        rest = found.rest;
        const parsed = parseLooseHead(found.text, 'GET', 'go');
        // The final answer follows 100 Continue and 103 Early Hints.
        if (parsed.status < 200 && parsed.status !== 101) continue;
        head = parsed;
        if (head.framing.type === 'none') return true;
        body = new BodyReader(buffers, head.framing, (bytes) => {
          parts.push(bytes);
          sizeBytes += bytes.length;
        });
      }
      return body.read(rest) !== undefined || sizeBytes >= maxBodyBytes;
    },
    answer: () => head && { ...head, body: fromUtf8(concatBytes(parts).subarray(0, maxBodyBytes)) },
  };
}
