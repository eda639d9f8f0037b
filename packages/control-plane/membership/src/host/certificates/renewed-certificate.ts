import { RetryLoop } from '@trireme/async';
import { dayMs, messageOf } from '@trireme/base';
import type { Logger, Time } from '@trireme/ports';
import { type ClusterSecrets, clientCaBundle, peerCaBundle } from '../../secrets/cluster-secrets.ts';
import type { Ca, CertifiedKey } from '../../secrets/pem.ts';
import type { Certificate, CertificateFiles, CertificateSpec, Pki } from '../ports.ts';
import type { HeldSecrets } from '../secrets/held-secrets.ts';

/** What a member needs to issue its own certificates. */
export interface CertificateDeps {
  readonly time: Time;
  readonly logger: Logger;
  readonly pki: Pki;
  readonly files: CertificateFiles;
  readonly held: HeldSecrets;
}

/** Certificate and key as PEM texts. */
export interface OwnTls {
  readonly cert: string;
  readonly key: string;
}

/** How a certificate is signed with the cluster's current secrets. */
export interface Signing<T> {
  readonly ca: Ca;
  /** Intermediate certificates in PEM, sent after the certificate itself. */
  readonly chainPem?: string | undefined;
  /** Returned with the certificate, like the CAs to trust. */
  readonly more: T;
}

/** The wall clock can be set at any time, so no timer can wait for the day of a renewal. */
const checkMs = 5000;

/**
 * A certificate that is kept in the files of `name`, and replaced before it expires, when the clock shows that it is not valid
 * yet, and when the cluster's CAs change. The returned function gives the same object until something changes.
 */
export async function renewedCertificate<T extends object>(
  deps: CertificateDeps,
  name: string,
  signingOf: (secrets: ClusterSecrets) => Signing<T> | Promise<Signing<T>>,
  spec: CertificateSpec,
): Promise<() => OwnTls & T> {
  const { time, logger, pki, files, held } = deps;
  const read = async (): Promise<OwnTls & T> => {
    const { ca, chainPem = '', more } = await signingOf(held.current());
    const kept = pki.readCertificate(files.read(`${name}.crt`) ?? '');
    const issued = await ensureCertificate(deps, name, ca, spec, time.now());
    if (kept && time.now() < kept.notBeforeMs) warnOfClock(deps, name, kept);
    return { ...more, cert: `${issued.certificatePem}${chainPem}`, key: issued.privateKeyPem };
  };
  let current = await read();
  let certificate = pki.readCertificate(current.cert);
  const renew = async (): Promise<void> => {
    const found = await read();
    if (JSON.stringify(found) === JSON.stringify(current)) return;
    if (found.cert !== current.cert) logger.log('info', 'renewed a certificate', { name });
    current = found;
    certificate = pki.readCertificate(found.cert);
  };
  let isClockBehind = false;
  new RetryLoop(time, {
    async run() {
      const { notBeforeMs = 0, renewalMs = 0 } = certificate ?? {};
      if (time.now() >= renewalMs || (time.now() < notBeforeMs && !isClockBehind)) await renew();
      isClockBehind = time.now() < (certificate?.notBeforeMs ?? 0);
      return { afterMs: checkMs };
    },
    onFailure: (error) =>
      logger.log('error', 'cannot renew a certificate, retrying', { name, error: messageOf(error) }),
    retry: { initialMs: checkMs, maxMs: 60_000 },
  }).wake();
  held.onChange(renew);
  return () => current;
}

function warnOfClock({ time, logger }: CertificateDeps, name: string, { notBeforeMs }: Certificate): void {
  const [now, validFrom] = [time.now(), notBeforeMs].map((ms) => new Date(ms).toISOString());
  const message = "a certificate is not valid yet: this machine's clock is behind, or was ahead when it was issued";
  logger.log('warn', message, { name, now, validFrom });
}

/** The time from which to issue certificates. A clock that shows a time before the creation of the CA is wrong. */
export function issuingTime(pki: Pki, ca: Ca, nowMs: number): number {
  return Math.max(nowMs, pki.readCertificate(ca.certificatePem)?.notBeforeMs ?? nowMs);
}

/** Issues a new certificate if the kept one is missing, is not valid yet, expires soon, has another CA or subject, or lacks a wanted name. */
export function ensureCertificate(
  deps: Pick<CertificateDeps, 'pki' | 'files'>,
  name: string,
  ca: Ca,
  spec: CertificateSpec,
  clockMs: number,
): Promise<CertifiedKey> {
  const nowMs = issuingTime(deps.pki, ca, clockMs);
  const { commonName, organizations = [] } = spec.subject;
  const isGood = (kept: Certificate): boolean =>
    kept.isSignedBy(ca.certificatePem) &&
    kept.subject.commonName === commonName &&
    kept.subject.organizations.toSorted().join() === organizations.toSorted().join() &&
    kept.serves(spec.names ?? {}, nowMs);
  const validFromMs = spec.usages.includes('client') ? undefined : startAfterGap(deps, name, nowMs);
  return keptOrCreated(deps, name, isGood, () => deps.pki.issue(ca, { ...spec, validFromMs }, nowMs));
}

/** With its year, a certificate then stays within the 825 days that macOS accepts. */
const maxBackdateMs = 459 * dayMs;

/**
 * A certificate that has expired without a renewal means that the machine was off, or that its clock has jumped ahead. Its successor
 * also covers the past, so that clients with a right clock accept it. Undefined if the kept certificate has not expired.
 */
function startAfterGap(
  { pki, files }: Pick<CertificateDeps, 'pki' | 'files'>,
  name: string,
  nowMs: number,
): number | undefined {
  const kept = pki.readCertificate(files.read(`${name}.crt`) ?? '');
  return kept && kept.notAfterMs < nowMs ? Math.max(kept.notBeforeMs, nowMs - maxBackdateMs) : undefined;
}

/** The certificate and key in the files of `name` if `isGood` accepts them. Otherwise creates and saves new ones. */
export async function keptOrCreated(
  { pki, files }: Pick<CertificateDeps, 'pki' | 'files'>,
  name: string,
  isGood: (kept: Certificate) => boolean,
  create: () => Promise<CertifiedKey>,
): Promise<CertifiedKey> {
  const [certificatePem = '', privateKeyPem = ''] = [files.read(`${name}.crt`), files.read(`${name}.key`)];
  const kept = pki.readCertificate(certificatePem);
  // After a crash between the two writes, or a power cut, the files may be of different pairs.
  if (kept?.belongsTo(privateKeyPem) && isGood(kept)) return { certificatePem, privateKeyPem };
  const created = await create();
  files.write(`${name}.key`, created.privateKeyPem);
  files.write(`${name}.crt`, created.certificatePem);
  return created;
}

/** Signs the certificates of servers whose clients are those of the API. */
export function apiSigning(secrets: ClusterSecrets): Signing<{ readonly clientCa: string }> {
  return { ca: secrets.ca, chainPem: secrets.caCrossPem, more: { clientCa: clientCaBundle(secrets) } };
}

/** The certificate for connections between members, with the CAs that this member accepts. */
export function peerCertificate(
  deps: CertificateDeps,
  memberId: string,
): Promise<() => OwnTls & { readonly ca: string }> {
  return renewedCertificate(deps, 'peer', (secrets) => ({ ca: secrets.peerCa, more: { ca: peerCaBundle(secrets) } }), {
    subject: { commonName: `member-${memberId}` },
    usages: ['server', 'client'],
  });
}
