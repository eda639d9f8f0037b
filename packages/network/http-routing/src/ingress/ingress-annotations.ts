import type { Ingress } from '@trireme/schema/types/networking/v1';
import type { AccessPolicy, RateLimits } from '../access-policy.ts';
import {
  forcedRedirectKeys,
  nginxPrefix,
  parseSwitch,
  type UnmetAnnotation,
  unmetAnnotations,
} from '../annotation-table.ts';
import type { HttpFilter } from '../routing.ts';
import type { RoutingView } from '../routing-source.ts';
import { unknownVariable } from '../variables.ts';
import { anyText, createAnnotationReader, onOrOff, pathWithVariables } from './annotation-reader.ts';
import { readAccess, readRateLimits } from './nginx/read-access.ts';
import { type AffinitySettings, type CanarySettings, readAffinity, readCanary } from './nginx/read-balancing.ts';
import { readFilters } from './nginx/read-filters.ts';
import { readTransport, type Transport } from './nginx/read-transport.ts';
import { classNameOf } from './our-class.ts';
import { traefikPrefix } from './traefik/kinds.ts';
import { type Router, readRouter, withMiddlewares } from './traefik/read-router.ts';

/** The meaning of the annotations of an Ingress. */
export interface IngressSettings extends Router {
  /** It has the class traefik or Middlewares, so paths and ports mean what they mean to Traefik. */
  readonly isForTraefik: boolean;
  /** Requests for '/' of its hosts are redirected to this path. */
  readonly appRoot: string | undefined;
  /** Replaces the path. It may have variables. `$1` to `$9` are groups of the rule's path, which is then a regular expression. */
  readonly rewriteTarget: string | undefined;
  readonly usesRegex: boolean;
  /** Whether requests without TLS are redirected: always, never, or if their host has TLS. */
  readonly redirectsToTls: 'always' | 'never' | 'with-tls';
  /** It asks for a share of the requests of another Ingress. */
  readonly isCanary: boolean;
  /** Undefined for the canaries of other controllers, which get no requests. */
  readonly canary: CanarySettings | undefined;
  readonly access: AccessPolicy | undefined;
  readonly rateLimits: RateLimits | undefined;
  readonly transport: Transport;
  readonly filters: readonly HttpFilter[];
  readonly affinity: AffinitySettings | undefined;
  readonly unmet: readonly UnmetAnnotation[];
}

export function ingressSettings(ingress: Ingress, view: RoutingView): IngressSettings {
  const { annotations = {} } = ingress.metadata;
  const hasTraefikClass = classNameOf(ingress) === 'traefik';
  const reader = createAnnotationReader(hasTraefikClass ? withoutLeftovers(ingress) : ingress, view, nginxPrefix);
  const traefik = createAnnotationReader(ingress, view, traefikPrefix);
  const isForTraefik = hasTraefikClass || traefik.peek('router.middlewares') !== undefined;
  const router = readRouter(traefik, isForTraefik);
  const hasPlainEntry = router.schemes?.includes('http');
  const forcing = forcedRedirectKeys(annotations);
  const allowsPlain = reader.read('ssl-redirect', onOrOff) === false || (isForTraefik && hasPlainEntry);
  if (!forcing.includes(`${nginxPrefix}force-ssl-redirect`)) reader.read('force-ssl-redirect', onOrOff);
  const transport = readTransport(reader);
  const ofNginx = {
    access: readAccess(reader, ingress),
    rateLimits: readRateLimits(reader),
    filters: readFilters(reader),
    maxBodyBytes: transport.maxBodyBytes,
  };
  const { access, rateLimits, filters = [], maxBodyBytes } = isForTraefik ? withMiddlewares(ofNginx, traefik) : ofNginx;
  const rewriteTarget = reader.read('rewrite-target', anyText);
  const variable = unknownVariable(rewriteTarget ?? '');
  if (variable) reader.ignore('rewrite-target', `the variable ${variable} is not replaced`);
  const settings = {
    ...router,
    ...{ isForTraefik, rewriteTarget, access, rateLimits, filters },
    appRoot: reader.read('app-root', pathWithVariables),
    usesRegex: reader.read('use-regex', onOrOff) === true,
    redirectsToTls: forcing.length > 0 || hasPlainEntry === false ? 'always' : allowsPlain ? 'never' : 'with-tls',
    isCanary: Object.entries(annotations).some(
      ([key, text]) => canaryKey.test(key) && parseSwitch(text.trim()) === true,
    ),
    canary: readCanary(reader),
    transport: { ...transport, maxBodyBytes },
    affinity: readAffinity(reader),
  } as const;
  const followed = [...reader.followed, ...traefik.followed, ...forcing, 'kubernetes.io/ingress.class'];
  return { ...settings, unmet: [...reader.unmet, ...traefik.unmet, ...unmetAnnotations(annotations, followed)] };
}

const canaryKey = /(ingress\.kubernetes\.io|higress\.io)\/canary$/;
const leftoverKey =
  /\/(rewrite-target|use-regex|app-root|upstream-vhost|x-forwarded-prefix|(permanent|temporal)-redirect|backend-protocol|proxy-body-size|enable-cors)$/;

/** Many Ingresses for Traefik keep annotations of ingress-nginx from an example. These would now change a working site. */
function withoutLeftovers(ingress: Ingress): Ingress {
  const kept = Object.entries(ingress.metadata.annotations ?? {}).filter(([key]) => !leftoverKey.test(key));
  return { ...ingress, metadata: { ...ingress.metadata, annotations: Object.fromEntries(kept) } };
}
