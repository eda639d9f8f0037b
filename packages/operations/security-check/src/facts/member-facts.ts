import { createPublicKey, type KeyObject, type webcrypto, X509Certificate } from 'node:crypto';
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { readProcessTable } from '@trireme/adapter-supervisor';
import { memberProcessTable } from '@trireme/membership/node';
import type { HttpTransport } from '@trireme/ports';
import type { MemberPlace } from './cluster-places.ts';
import { readSecretsProvider } from './encryption-facts.ts';
import { listenersOf } from './listeners.ts';
import { observe } from './observe.ts';
import { type ClientCertificate, certificateOf, isSignedBy, readPort, statusFor } from './port-facts.ts';
import type { MemberFacts } from './security-facts.ts';

const flagsType = 'application/json;v=v1beta1;g=config.k8s.io;as=Flagz';

/** `ca`: the CA of the cluster's API, or '' if it is unknown. `foreign`: a certificate of another CA. */
export async function readMember(
  place: MemberPlace,
  ca: string,
  foreign: ClientCertificate,
  nowMs: number,
): Promise<MemberFacts> {
  const { api, apiAddress, peerAddress, etcdAddress, directory } = place;
  const [settings, profiling, apiPort, etcd, peer, isPeerSigned, foreignClient, hasTokenKey] = await Promise.all([
    observe(api, { path: '/flagz', headers: { accept: flagsType } }),
    observe(api, { path: '/debug/pprof/' }),
    readPort(apiAddress, '/api', nowMs),
    typeof etcdAddress === 'string' ? etcdAddress : readPort(etcdAddress, '/version', nowMs),
    peerAddress ? readPort(peerAddress, '/', nowMs) : ('unknown' as const),
    peerAddress && isSignedBy(peerAddress, [ca]),
    statusFor(apiAddress, '/api', foreign),
    hasOwnTokenKey(place, ca),
  ]);
  const flags = settings?.status === 200 ? (JSON.parse(settings.text) as Pick<MemberFacts, 'flags'>).flags : undefined;
  const processes = directory ? readProcessTable(memberProcessTable(directory))?.processes : undefined;
  return {
    name: place.name,
    isRemote: directory === undefined,
    flags,
    api: apiPort,
    etcd,
    peer,
    hasPeerCa: isPeerSigned === undefined ? undefined : !isPeerSigned,
    hasTokenKey,
    foreignClient,
    profiling: profiling?.status,
    audited: flags && directory ? await readAudited(api, flags['audit-log-path'] ?? '') : undefined,
    secretsProvider: flags && (await readSecretsProvider(api, directory && flags['encryption-provider-config'])),
    loopListeners: listenersOf(processes?.find(({ name }) => name === 'controllers')),
  };
}

async function hasOwnTokenKey({ api, apiAddress }: MemberPlace, ca: string): Promise<boolean | undefined> {
  const [answer, serving] = await Promise.all([observe(api, { path: '/openid/v1/jwks' }), certificateOf(apiAddress)]);
  if (!answer || !serving || !ca) return undefined;
  const { keys = [] } = (answer.status === 200 ? JSON.parse(answer.text) : {}) as {
    readonly keys?: readonly webcrypto.JsonWebKey[];
  };
  // KeyObject.equals leaves an error in OpenSSL for keys of different types, which then breaks the next TLS request.
  const textOf = (key: KeyObject): string => String(key.export({ type: 'spki', format: 'pem' }));
  const others = [ca, serving].map((pem) => textOf(new X509Certificate(pem).publicKey));
  return keys.length > 0 && !keys.some((key) => others.includes(textOf(createPublicKey({ key, format: 'jwk' }))));
}

/** Sends a dry run of a change and asks for a Secret that does not exist, then looks for both in the audit log. */
async function readAudited(api: HttpTransport, log: string): Promise<MemberFacts['audited']> {
  if (log === '-') return undefined;
  const sizeBytes = statSync(log, { throwIfNoEntry: false })?.size ?? 0;
  const probe = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { generateName: 'security-check-' } };
  const answers = await Promise.all([
    observe(api, { method: 'POST', path: '/api/v1/namespaces/default/configmaps?dryRun=All', body: probe }),
    observe(api, { path: '/api/v1/namespaces/default/secrets/security-check-absent' }),
  ]);
  if (answers.includes(undefined)) return undefined;
  for (let tries = 0; ; tries++) {
    const text = textAfter(log, sizeBytes);
    const [change = false, secretRead = false] = answers.map((answer) => {
      const id = answer?.headers['audit-id'];
      return id !== undefined && text.includes(id);
    });
    if ((change && secretRead) || tries === 50) return { change, secretRead };
    await pause(100);
  }
}

/**
 * The text that was appended since the log had `sizeBytes`. If the log is smaller now, it was rotated and is read
 * whole.
 */
function textAfter(log: string, sizeBytes: number): string {
  const size = statSync(log, { throwIfNoEntry: false })?.size ?? 0;
  if (size === 0) return '';
  const from = size < sizeBytes ? 0 : sizeBytes;
  const bytes = Buffer.alloc(size - from);
  const file = openSync(log, 'r');
  try {
    return bytes.toString('utf8', 0, readSync(file, bytes, 0, bytes.length, from));
  } finally {
    closeSync(file);
  }
}
