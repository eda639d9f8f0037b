import { hourMs } from '@trireme/base';
import { type AcmeCertificate, acmeProblemOf, acmeRetryCommand } from '@trireme/rules/acme';
import { type Check, findingsOf, namesOf, spanText } from './finding.ts';

const { warning, unmeasured, note } = findingsOf('certificate');
/** One wrong key of a DNS provider fails all orders. */
const mostExplained = 5;

export const checkAcme: Check = ({ acmeCertificates = [], acmeProblem }, nowMs) => {
  if (acmeProblem) return unmeasured(`The certificates of Ingresses and Gateways (${acmeProblem}).`);
  const isLate = ({ dueMs = nowMs }: AcmeCertificate): boolean => dueMs < nowMs - hourMs;
  const troubled = acmeCertificates.filter((each) => acmeProblemOf(each) || isLate(each));
  const pending = acmeCertificates.filter((each) => each.expiresMs === undefined && !troubled.includes(each));
  const rest = troubled.slice(mostExplained);
  const secretsOf = (some: readonly AcmeCertificate[]): string => namesOf(some.map(({ secret }) => ({ name: secret })));
  return [
    ...troubled.slice(0, mostExplained).flatMap((each) => warning(describe(each, nowMs))),
    ...(rest.length > 0 ? warning(`These certificates have problems too: ${secretsOf(rest)}. See ./trireme why`) : []),
    ...(pending.length > 0 ? note(`These certificates are being ordered: ${secretsOf(pending)}.`) : []),
  ];
};

function describe(certificate: AcmeCertificate, nowMs: number): string {
  const { secret, expiresMs, attempts } = certificate;
  const state =
    expiresMs === undefined
      ? 'is missing'
      : expiresMs > nowMs
        ? `expires in ${spanText(expiresMs - nowMs)}`
        : 'has expired';
  const problem = acmeProblemOf(certificate) || 'its order is overdue. See ./trireme logs controllers';
  const retry = attempts?.error ? `. To try sooner, remove the cause and run: ./trireme ${acmeRetryCommand}` : '';
  return `The certificate ${secret} ${state}: ${problem}${retry}`;
}
