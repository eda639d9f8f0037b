import { CodedError, fromUtf8, hasCode, messageOf } from '@trireme/base';
import { isRefusal, requestJson } from '@trireme/client';
import { type Logger, readBody, sleep, type Time } from '@trireme/ports';
import { caPath } from '../../messages.ts';
import { caHash, certificatesIn } from '../../secrets/pem.ts';
import { parseJoinToken } from '../../tokens/token.ts';
import type { ConnectToMembers } from '../ports.ts';

const retryMs = 500;
const finalErrors = ['wrong-cluster', 'bad-address'];
const limitBytes = 1024 * 1024;

export interface JoinDeps {
  readonly time: Time;
  readonly logger: Logger;
  readonly connect: ConnectToMembers;
}

/**
 * Posts a join request to a member and returns its answer. The token names the fingerprint of the cluster's CA, and the
 * secret is sent only to a server whose CA has that fingerprint. Retries until the cluster answers or the time is up; a
 * refusal ends the attempts.
 */
export async function join<Answer>(
  deps: JoinDeps,
  options: {
    readonly addresses: readonly string[];
    readonly token: string;
    readonly path: string;
    readonly body: object;
    readonly timeoutMs: number;
  },
): Promise<Answer> {
  const { addresses, path, body } = options;
  const token = parseJoinToken(options.token);
  const deadlineMs = deps.time.monotonic() + options.timeoutMs;
  let waited = false;
  for (;;) {
    try {
      const caPem = await fetchCa(deps.connect, addresses, token.caHash);
      const transport = deps.connect(addresses, { caPem, token: token.secret });
      try {
        return await requestJson<Answer>(transport, { what: 'join', method: 'POST', path, body });
      } finally {
        await transport.close?.();
      }
    } catch (error) {
      const isFinal = isRefusal(error) || finalErrors.some((code) => hasCode(error, code));
      if (isFinal || deps.time.monotonic() > deadlineMs) throw error;
      if (!waited) deps.logger.log('info', 'waiting for the cluster', { addresses, why: messageOf(error) });
      waited = true;
      await sleep(deps.time, retryMs);
    }
  }
}

async function fetchCa(connect: ConnectToMembers, addresses: readonly string[], expectedHash: string): Promise<string> {
  // During a rotation the cluster has two CAs. Trust only the CA whose fingerprint is in the token.
  const caPem = (await fetchCaCertificates(connect, addresses)).find((each) => caHash(each) === expectedHash);
  if (caPem !== undefined) return caPem;
  throw new CodedError(
    'wrong-cluster',
    `join the cluster at ${addresses.join(', ')}: the token is for another cluster (the CA has another fingerprint). Print the right token on a member with: ./trireme token`,
  );
}

/** The CAs that the first answering member names. Nothing proves them, so compare them with a known fingerprint. */
export async function fetchCaCertificates(
  connect: ConnectToMembers,
  addresses: readonly string[],
  signal?: AbortSignal,
): Promise<readonly string[]> {
  const transport = connect(addresses);
  try {
    const response = await transport.request({
      method: 'GET',
      path: caPath,
      headers: {},
      ...(signal && { signal }),
    });
    const body = await readBody(response.body, limitBytes);
    if (response.status !== 200 || !body)
      throw new CodedError('not-ready', `read the cluster's CA: HTTP ${response.status}`);
    return certificatesIn(fromUtf8(body));
  } finally {
    await transport.close?.();
  }
}
