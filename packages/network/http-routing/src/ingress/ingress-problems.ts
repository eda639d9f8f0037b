import { objectKey } from '@trireme/api-machinery';
import { tlsEntriesOf, tlsSecretName } from '@trireme/rules/acme';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { ingressclasses, ingresses, secrets } from '@trireme/schema/resources';
import type { Ingress, IngressTLS } from '@trireme/schema/types/networking/v1';
import { ignoredText } from '../annotation-table.ts';
import type { RoutingView } from '../routing-source.ts';
import { ingressSettings } from './ingress-annotations.ts';
import { hostsOf } from './ingress-routing.ts';
import { classNameOf, isOurs, unservedClass } from './our-class.ts';
import { oldestFirst, planIngresses } from './plan-ingresses.ts';
import type { IngressProblem } from './problem.ts';
import { keyPairOf } from './secret-text.ts';
import { defaultCertificate } from './traefik/default-certificate.ts';

/**
 * Everything that an Ingress asks for and does not get, refusals first. Empty for the Ingresses of other controllers. `view` need
 * not have the Ingress yet. It needs the IngressClass trireme, Services, Secrets, and the objects of `traefikResources`.
 */
export function ingressProblems(ingress: Ingress, view: RoutingView): readonly IngressProblem[] {
  if (!isOurs(ingress, view)) {
    const cause = unservedClass(ingress, view);
    const message = `Trireme does not serve this Ingress: ${cause}; install a controller for it, or use the class trireme if all clients of the nodes may reach it`;
    return cause ? [{ reason: 'ClassNotServed', message }] : [];
  }
  const others = neighboursOf(ingress, view);
  const planned = Object.values(planIngresses([ingress, ...others], view))
    .flat()
    .filter((each) => each.ingress === ingress);
  const all = [
    ...planned.flatMap(({ problems }) => problems),
    ...settingProblems(ingress, view),
    ...tlsEntriesOf(ingress).flatMap((tls) => certificateProblems(tls, ingress, others, view)),
  ];
  const isRefusal = ({ reason }: IngressProblem): number => Number(reason === 'ProtectionUnavailable');
  return [...new Map(all.map((each) => [each.message, each])).values()].sort((a, b) => isRefusal(b) - isRefusal(a));
}

/** The warnings for a client that writes an Ingress. Missing objects are left out, because they are often created next. */
export function ingressWarnings(ingress: Ingress, view: RoutingView): readonly string[] {
  return ingressProblems(ingress, view)
    .filter(({ reason }) => reason !== 'BackendNotFound' && reason !== 'CertificateNotFound')
    .map(({ message }) => message);
}

/** The other Ingresses of our classes that have a host of this one. Only they can change how it is served. */
export function neighboursOf(ingress: Ingress, view: RoutingView): readonly Ingress[] {
  const hosts = new Set(allHostsOf(ingress));
  const key = objectKey(ingress);
  return view
    .list(ingresses)
    .filter(
      (other) => allHostsOf(other).some((host) => hosts.has(host)) && objectKey(other) !== key && isOurs(other, view),
    );
}

/** The Secrets and Services that the annotations and Middlewares of an Ingress name, whether they exist or not: 'secrets default/users'. */
export function dependenciesOf(ingress: Ingress, view: RoutingView): readonly string[] {
  const named: string[] = [];
  if (!ingress.metadata.annotations) return named;
  ingressSettings(ingress, {
    list: (ref, namespace) => view.list(ref, namespace),
    get<T extends ApiObject>({ resource }: ResourceRef<T>, name: string, namespace?: string): undefined {
      named.push(`${resource} ${namespace}/${name}`);
    },
  });
  return named;
}

function allHostsOf({ spec: { rules = [], tls = [], defaultBackend } }: Ingress): readonly string[] {
  return [
    ...rules.map(({ host = '' }) => host),
    ...tls.flatMap(({ hosts = [] }) => hosts),
    ...(defaultBackend ? [''] : []),
  ];
}

function settingProblems(ingress: Ingress, view: RoutingView): readonly IngressProblem[] {
  const ignored = ingressSettings(ingress, view)
    .unmet.filter(({ type }) => type === 'ignored')
    .map(ignoredText);
  const className = classNameOf(ingress) ?? '';
  if (view.get(ingressclasses, className)?.spec.parameters)
    ignored.push(`the parameters of IngressClass "${className}" have no effect`);
  return ignored.map((message) => ({ reason: 'SettingIgnored', message }));
}

function certificateProblems(
  tls: IngressTLS,
  ingress: Ingress,
  others: readonly Ingress[],
  view: RoutingView,
): readonly IngressProblem[] {
  const { namespace = '' } = ingress.metadata;
  const hosts = hostsOf(tls, ingress);
  const hasDefault = defaultCertificate(view) !== undefined;
  const fallback = `clients get ${hasDefault ? 'the default' : 'a self-signed'} certificate`;
  const givers = others.flatMap((other) =>
    (other.spec.tls ?? [])
      .filter((each) => each.secretName && hostsOf(each, other).some((host) => host !== '' && hosts.includes(host)))
      .map(({ secretName = '' }) => ({ other, secret: view.get(secrets, secretName, other.metadata.namespace) })),
  );
  if (!tls.secretName) {
    return givers.length > 0 || hasDefault || view.get(secrets, tlsSecretName(ingress, tls), namespace)
      ? []
      : [
          {
            reason: 'CertificateNotFound',
            message: `spec.tls names no secret, and --acme-email has provided none; ${fallback}`,
          },
        ];
  }
  const name = `secret "${namespace}/${tls.secretName}"`;
  const secret = view.get(secrets, tls.secretName, namespace);
  if (!secret) return [{ reason: 'CertificateNotFound', message: `${name} not found; ${fallback}` }];
  const pair = keyPairOf(secret);
  if (!pair) return [{ reason: 'CertificateInvalid', message: `${name} has no tls.crt and tls.key; ${fallback}` }];
  if (!pair.certificate.includes('CERTIFICATE-----') || !pair.key.includes('PRIVATE KEY-----')) {
    return [{ reason: 'CertificateInvalid', message: `${name} has no certificate and key in PEM; ${fallback}` }];
  }
  const first = givers.find((each) => oldestFirst(each.other, ingress) < 0 && keyPairOf(each.secret));
  if (!first || keyPairOf(first.secret)?.certificate === pair.certificate) return [];
  const message = `${name} is not used for a host for which Ingress "${objectKey(first.other)}" has a certificate`;
  return [{ reason: 'SettingIgnored', message }];
}
