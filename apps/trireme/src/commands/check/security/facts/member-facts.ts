import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { fromBase64, fromUtf8, toBase64, utf8 } from '@trireme/base';
import type { HttpTransport } from '@trireme/ports';
import { ask } from './ask.ts';
import type { MemberPlace } from './cluster-places.ts';
import { isSignedBy, readPort } from './port-facts.ts';
import type { MemberFacts } from './security-facts.ts';

const flagsType = 'application/json;v=v1beta1;g=config.k8s.io;as=Flagz';

/** `ca`: the authority of the cluster's API. */
export async function readMember(place: MemberPlace, ca: string): Promise<MemberFacts> {
  const { api, apiAddress, peerAddress, etcdAddress } = place;
  const [settings, profiling, apiPort, etcdPort, peerPort, isPeerSigned] = await Promise.all([
    ask(api, 'GET', '/flagz', { accept: flagsType }),
    ask(api, 'GET', '/debug/pprof/'),
    readPort(apiAddress, '/api'),
    etcdAddress && readPort(etcdAddress, '/version'),
    peerAddress && readPort(peerAddress, '/'),
    peerAddress && isSignedBy(peerAddress, [ca]),
  ]);
  const flags = settings?.status === 200 ? (JSON.parse(settings.text) as Pick<MemberFacts, 'flags'>).flags : undefined;
  return {
    name: place.name,
    flags,
    api: apiPort,
    etcd: etcdPort,
    peer: peerPort,
    hasPeerAuthority: isPeerSigned === undefined ? undefined : !isPeerSigned,
    profiling: profiling?.status,
    isAudited: await isRecorded(api, flags?.['audit-log-path']),
  };
}

/** Sends a dry-run request, and looks for it in the audit log. */
async function isRecorded(api: HttpTransport, log: string | undefined): Promise<boolean | undefined> {
  const before = log && statSync(log, { throwIfNoEntry: false });
  if (!log || !before) return undefined;
  const probe = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { generateName: 'security-check-' } };
  const answer = await ask(api, 'POST', '/api/v1/namespaces/default/configmaps?dryRun=All', {}, probe);
  const id = answer?.headers['audit-id'];
  if (id === undefined) return false;
  for (let tries = 0; tries < 30; tries++) {
    if (textAfter(log, before.size).includes(id)) return true;
    await pause(100);
  }
  return false;
}

/**
 * The text that was appended since the log had `sizeBytes`. If the log is smaller now, it was rotated and is read
 * whole.
 */
function textAfter(log: string, sizeBytes: number): string {
  const size = statSync(log).size;
  const from = size < sizeBytes ? 0 : sizeBytes;
  const bytes = Buffer.alloc(size - from);
  const file = openSync(log, 'r');
  try {
    return bytes.toString('utf8', 0, readSync(file, bytes, 0, bytes.length, from));
  } finally {
    closeSync(file);
  }
}

/** The start of each stored Secret, up to the version of its encryption. Empty for a Secret that is not encrypted. */
export async function readStoredSecrets(etcd: HttpTransport): Promise<readonly string[] | undefined> {
  const [key, end] = [toBase64(utf8('/registry/core/secrets/')), toBase64(utf8('/registry/core/secrets0'))];
  const answer = await ask(etcd, 'POST', '/v3/kv/range', {}, { key, range_end: end, limit: 500 });
  if (answer?.status !== 200) return undefined;
  const { kvs = [] } = JSON.parse(answer.text) as { readonly kvs?: readonly { readonly value: string }[] };
  return kvs.map(({ value }) => {
    const start = fromBase64(value.slice(0, 64));
    return /^k8s:enc:\w+:v\d+:/.exec(start ? fromUtf8(start) : '')?.[0] ?? '';
  });
}
