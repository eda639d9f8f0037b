import { joinObjectKey, splitObjectKey, timeText } from '@trireme/api-machinery';
import {
  type AcmeCertificate,
  acmeProblemOf,
  acmeRetryCommand,
  acmeStateMap,
  readAcmeState,
  tlsEntriesOf,
} from '@trireme/rules/acme';
import { type ApiObject, isKind } from '@trireme/schema';
import { configmaps, ingresses, secrets } from '@trireme/schema/resources';
import { lastWarning } from '../events.ts';
import { type Finding, failing, named, waiting } from '../finding.ts';
import { get, type Reading } from '../reads.ts';
import { listed, present } from '../wording.ts';

/** Adds the automatic certificates that are missing or fail. They replace the advice to create their Secrets. */
export function* withAcmeCertificates(object: ApiObject, finding: Finding): Reading<Finding> {
  const hasTls = isKind(object, ingresses)
    ? tlsEntriesOf(object).length > 0
    : ['Gateway', 'ListenerSet'].includes(object.kind);
  const map = hasTls ? yield* get(configmaps, acmeStateMap.name, acmeStateMap.namespace) : 'absent';
  if (map === 'absent') return finding;
  if (!map) {
    // A user of one namespace has only the events.
    const warning = finding.state !== 'ok' && (yield* lastWarning(object, 'CertificateFailed'))?.message;
    return warning ? { ...finding, details: [...(finding.details ?? []), warning] } : finding;
  }
  const { name, namespace } = object.metadata;
  const own = readAcmeState(map)
    .certificates.filter(
      ({ secret, users }) => secret.startsWith(`${namespace}/`) && users.includes(`${object.kind}/${name}`),
    )
    .filter((each) => each.expiresMs === undefined || acmeProblemOf(each));
  if (own.length === 0) return finding;
  const isReplaced = ({ object: { kind, namespace, name } }: Finding): boolean =>
    kind === secrets.kind && own.some(({ secret }) => secret === joinObjectKey(namespace, name));
  const { causes: found = [], details } = finding;
  const causes = [...own.map(explainCertificate), ...found.filter((cause) => !isReplaced(cause))];
  const hasOwnFault = finding.state === 'failing' && (found.length === 0 || finding.next !== undefined);
  return hasOwnFault
    ? { ...finding, causes }
    : waiting(object, 'RoutesAffected', 'depends on objects that are not in order', { details, causes });
}

function explainCertificate(certificate: AcmeCertificate): Finding {
  const { hosts, expiresMs, attempts } = certificate;
  const { name, namespace } = splitObjectKey(certificate.secret);
  const secret = named(secrets, name, namespace);
  const problem = acmeProblemOf(certificate);
  if (!problem) return waiting(secret, 'CertificateOrdered', `waits for a certificate for ${listed(hosts)}`);
  return failing(secret, 'CertificateFailed', 'does not get its certificate', {
    details: present(
      problem,
      expiresMs !== undefined && `its present certificate is valid until ${timeText(expiresMs)}`,
    ),
    ...(attempts?.error
      ? { next: 'Remove the cause. Then wait for the next attempt, or start it now.', command: acmeRetryCommand }
      : { next: 'Remove the cause, or put a certificate of your own into the Secret.' }),
  });
}
