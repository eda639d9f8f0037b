import type { CertificateRequest } from '@trireme/ports';
import { type Ca, certify } from './certificate.ts';
import { readSigningRequest } from './request.ts';

const daySeconds = 86_400;

export interface IssuerCas {
  /** Signs the certificates of the API's clients. */
  readonly client: Ca;
  /** Signs the serving certificates of kubelets. */
  kubelet(): Promise<Ca>;
}

/** The port `CertificateIssuer` of the API server, on CAs in memory. */
export function createCertificateIssuer(cas: IssuerCas): {
  read(requestPem: string): Promise<CertificateRequest>;
  issue(
    requestPem: string,
    options: { readonly use: 'client' | 'kubelet'; readonly nowMs: number; readonly validSeconds: number },
  ): Promise<string>;
} {
  return {
    async read(requestPem) {
      const { subject, names } = readSigningRequest(requestPem);
      return {
        commonName: subject.commonName,
        organizations: subject.organizations ?? [],
        dnsNames: names.dns ?? [],
        ipAddresses: names.ips ?? [],
        emailAddresses: names.emails ?? [],
        uris: names.uris ?? [],
      };
    },
    async issue(requestPem, { use, nowMs, validSeconds }) {
      const { subject, names, publicKeyPem } = readSigningRequest(requestPem);
      const ca = use === 'client' ? cas.client : await cas.kubelet();
      const usages = [use === 'client' ? 'client' : 'server'] as const;
      return certify(ca, publicKeyPem, { subject, names, usages, nowMs, validDays: validSeconds / daySeconds });
    },
  };
}
