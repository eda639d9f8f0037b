import { timeText } from '@trireme/api-machinery';
import { dayMs } from '@trireme/base';
import { tlsEntriesOf, wildcardOf } from '@trireme/rules/acme';
import { type ApiObject, isKind } from '@trireme/schema';
import { ingresses } from '@trireme/schema/resources';
import type { Ingress } from '@trireme/schema/types/networking/v1';
import type { ServedCertificate } from '@trireme/telemetry';
import { asDoubt, distinct, type Finding, failing, ok, withDetails } from '../finding.ts';
import { collect, list, type Reading } from '../reads.ts';
import { listed, present, titleOf } from '../wording.ts';

const entryFor = (ingress: Ingress, host: string) =>
  tlsEntriesOf(ingress).find(
    ({ hosts = [] }) => hosts.length === 0 || hosts.includes(host) || hosts.includes(wildcardOf(host)),
  );

/** Judges the certificates that the nodes serve for the hosts of an Ingress or a route. */
export function* judgeCertificates(object: ApiObject, all: readonly ServedCertificate[], nowMs: number) {
  const ingress = isKind(object, ingresses) ? object : undefined;
  // Nodes serve every Ingress with TLS too, whether it asks for that or not.
  const wanted =
    ingress && tlsEntriesOf(ingress).length === 0
      ? []
      : [...new Map(all.map((each) => [JSON.stringify(each), each])).values()];
  const causes = yield* collect(wanted, function* (certificate) {
    const { host, served } = certificate;
    const fault = faultOf(object, certificate, nowMs);
    if (!ingress) return fault ? [fault] : [];
    if (entryFor(ingress, host)) return fault ? [withDetails(fault, yield* sourcesOf(ingress, host))] : [];
    if (host === '' || !(fault || served === 'none')) return [];
    const unlisted = failing(
      object,
      'HostWithoutCertificate',
      `serves the default certificate for ${host}, because spec.tls does not have this host`,
      {
        details: [`hosts of spec.tls: ${listed(tlsEntriesOf(ingress).flatMap(({ hosts = [] }) => hosts))}`],
        next: 'Add the host to spec.tls, with a certificate that has this name. A wildcard stands for exactly one label.',
      },
    );
    // Some hosts of an Ingress can be meant for plain HTTP.
    return [wanted.some((each) => entryFor(ingress, each.host)) ? asDoubt(unlisted) : unlisted];
  });
  const details = wanted.slice(0, 3).flatMap(({ host, served }) => {
    if (typeof served === 'string') return [];
    const alone = served.chainLength === 1 ? ', without an intermediate certificate' : '';
    const origin = served.isSelfSigned ? 'self-signed' : `issued by ${served.issuer}${alone}`;
    return `certificate of ${host || 'all hosts'}: until ${timeText(served.notAfterMs)}, ${origin}`;
  });
  return { details, causes: causes.length > 0 ? distinct(causes) : lackingChain(object, wanted) };
}

function faultOf(object: ApiObject, { host, served }: ServedCertificate, nowMs: number): Finding | undefined {
  // The objects tell why a Secret is missing.
  if (served === 'none') return undefined;
  const subject = `a certificate for ${host || 'all hosts'}`;
  if (served === 'unusable') {
    return failing(
      object,
      'CertificateUnusable',
      `has ${subject} that does not match its key, or is damaged, so clients get the default certificate`,
      {
        next: 'Put the certificate first in tls.crt, before those of its CAs, and its own unencrypted key in tls.key.',
      },
    );
  }
  const { notBeforeMs, notAfterMs, names, coversHost } = served;
  const renewal = { next: 'Put a new certificate into the Secret, and find out why it was not renewed.' };
  if (notAfterMs < nowMs)
    return failing(object, 'CertificateExpired', `serves ${subject} that expired at ${timeText(notAfterMs)}`, renewal);
  if (notBeforeMs > nowMs) {
    return failing(
      object,
      'CertificateNotYetValid',
      `serves ${subject} that is not valid before ${timeText(notBeforeMs)}`,
      {
        next: 'Check the clock of its issuer, and issue it again.',
      },
    );
  }
  if (!coversHost) {
    return failing(object, 'CertificateNameWrong', `serves ${subject} that is not valid for this name`, {
      details: [`its subject alternative names: ${listed(names)}`],
      next: 'Use a certificate that has the host as a subject alternative name. A wildcard stands for exactly one label.',
    });
  }
  return notAfterMs - nowMs < Math.min(7 * dayMs, (notAfterMs - notBeforeMs) / 10)
    ? {
        ...failing(
          object,
          'CertificateExpiresSoon',
          `serves ${subject} that expires at ${timeText(notAfterMs)}`,
          renewal,
        ),
        state: 'ok',
      }
    : undefined;
}

/** Of several Ingresses with TLS for a host, the oldest one gives the certificate. */
function* sourcesOf(ingress: Ingress, host: string): Reading<readonly string[]> {
  const { namespace, creationTimestamp = '' } = ingress.metadata;
  const secretOf = (each: Ingress) => `secret/${entryFor(each, host)?.secretName} in ${each.metadata.namespace}`;
  const older = ((yield* list(ingresses)) ?? (yield* list(ingresses, { namespace })))?.find(
    (each) =>
      entryFor(each, host)?.hosts?.includes(host) &&
      (each.metadata.creationTimestamp ?? '') <= creationTimestamp &&
      secretOf(each) !== secretOf(ingress),
  );
  return present(
    entryFor(ingress, host)?.secretName && `it names ${secretOf(ingress)}`,
    older && `${titleOf(older)} names ${secretOf(older)} for this host, and the oldest Ingress decides`,
  );
}

/** Only a doubt: a private root can sign certificates directly. */
function lackingChain(object: ApiObject, all: readonly ServedCertificate[]): readonly Finding[] {
  const alone = all.find(
    ({ served }) => typeof served === 'object' && served.chainLength === 1 && !served.isSelfSigned,
  );
  if (!alone) return [];
  const message = `serves the certificate for ${alone.host || 'all hosts'} without a chain, so only clients that trust its issuer directly can verify it`;
  return [
    ok(object, 'ChainIncomplete', message, {
      isGuess: true,
      next: 'Unless the issuer is a root, append the intermediate certificates to tls.crt.',
    }),
  ];
}
