import { X509Certificate } from 'node:crypto';
import { createHostTable, type HttpListener, hostText } from '@trireme/http-routing';
import type { ServedCertificate } from '@trireme/telemetry';
import type { ServerCertificates } from '../server-certificates.ts';

/** Parsing takes the time of the thread that serves requests. */
const maxHosts = 50;

/** The public facts of the certificate that a handshake gets, for each host that has a rule of `source`. */
export function servedCertificates(
  listeners: readonly HttpListener[],
  parsed: ServerCertificates,
  source: string,
): Promise<readonly ServedCertificate[]> {
  const found = listeners.flatMap(({ hosts, certificates }) => {
    if (!certificates) return [];
    const table = createHostTable(certificates.map((each) => [each.host, each] as const));
    const own = hosts.filter(({ rules }) => rules.some((rule) => rule.source === source));
    return own.slice(0, maxHosts).map(async (each): Promise<ServedCertificate> => {
      const host = hostText(each.host);
      const serverName = host.replace('*', 'any');
      const chosen = table.find(serverName);
      if (!chosen?.pair) return { host, served: 'none' };
      const { cert } = await parsed.pairOf(chosen);
      return { host, served: cert === chosen.pair.certificate ? factsOf(cert, serverName) : 'unusable' };
    });
  });
  return Promise.all(found);
}

function factsOf(chain: string, serverName: string): ServedCertificate['served'] {
  const leaf = new X509Certificate(chain);
  return {
    names: (leaf.subjectAltName?.split(', ', 20) ?? []).map((name) => name.replace(/^DNS:/, '')),
    coversHost: serverName === '' || leaf.checkHost(serverName, { subject: 'never' }) !== undefined,
    issuer: (leaf.issuer ?? '').replaceAll('\n', ', '),
    isSelfSigned: leaf.issuer === leaf.subject,
    chainLength: chain.split('BEGIN CERTIFICATE').length - 1,
    notBeforeMs: Date.parse(leaf.validFrom),
    notAfterMs: Date.parse(leaf.validTo),
  };
}
