import { X509Certificate } from 'node:crypto';
import { requestJson } from '@trireme/client';
import { readSigningRequest } from '@trireme/pki';
import type { HttpResponse, HttpTransport } from '@trireme/ports';
import type { CertificateSigningRequest } from '@trireme/schema/types/certificates/v1';
import type { Secret } from '@trireme/schema/types/core/v1';
import { failure, json } from './answers.ts';

const decoded = (base64 = ''): string => Buffer.from(base64, 'base64').toString();

/** The public facts of the certificate in a Secret, or of a signing request. The Secret's key does not reach the browser. */
export async function readCertificate(transport: HttpTransport, path: string): Promise<HttpResponse> {
  const object = await requestJson<Secret | CertificateSigningRequest>(transport, { path });
  try {
    if (object.kind === 'CertificateSigningRequest') {
      const { subject, names } = readSigningRequest(decoded(object.spec.request));
      return json({ subject, names: Object.values(names).flat() });
    }
    const certificate = new X509Certificate(decoded(object.data?.['tls.crt']));
    return json({
      subject: certificate.subject?.replaceAll('\n', ', '),
      issuer: certificate.issuer?.replaceAll('\n', ', '),
      names: certificate.subjectAltName?.split(', ').map((name) => name.slice(name.indexOf(':') + 1)) ?? [],
      validFrom: certificate.validFromDate,
      validUntil: certificate.validToDate,
    });
  } catch {
    return failure(422, `${object.kind} ${object.metadata?.name} has no valid certificate in PEM form`);
  }
}
