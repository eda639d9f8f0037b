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
import { createAnnotationReader, onOrOff } from './nginx/annotation-reader.ts';
import { readAccess, readRateLimits } from './nginx/read-access.ts';
import { type AffinitySettings, type CanarySettings, readAffinity, readCanary } from './nginx/read-balancing.ts';
import { readFilters } from './nginx/read-filters.ts';
import { readTransport, type Transport } from './nginx/read-transport.ts';

/** The meaning of the annotations of an Ingress. */
export interface IngressSettings {
  /** Replaces the path. `$1` to `$9` are groups of the rule's path, which is then a regular expression. */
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

export function ingressSettings(ingress: Ingress, view: Pick<RoutingView, 'get'>): IngressSettings {
  const { annotations = {} } = ingress.metadata;
  const reader = createAnnotationReader(ingress, view);
  const forcing = forcedRedirectKeys(annotations);
  const allowsPlain = reader.read('ssl-redirect', onOrOff) === false;
  if (!forcing.includes(`${nginxPrefix}force-ssl-redirect`)) reader.read('force-ssl-redirect', onOrOff);
  const settings = {
    rewriteTarget: annotations[`${nginxPrefix}rewrite-target`] || undefined,
    usesRegex: reader.read('use-regex', onOrOff) === true,
    redirectsToTls: forcing.length > 0 ? 'always' : allowsPlain ? 'never' : 'with-tls',
    isCanary: Object.entries(annotations).some(
      ([key, text]) => canaryKey.test(key) && parseSwitch(text.trim()) === true,
    ),
    canary: readCanary(reader),
    access: readAccess(reader),
    rateLimits: readRateLimits(reader),
    transport: readTransport(reader),
    filters: readFilters(reader),
    affinity: readAffinity(reader),
  } as const;
  const followed = [...reader.followed, ...forcing, `${nginxPrefix}rewrite-target`, 'kubernetes.io/ingress.class'];
  return { ...settings, unmet: [...reader.unmet, ...unmetAnnotations(annotations, followed)] };
}

const canaryKey = /(ingress\.kubernetes\.io|higress\.io)\/canary$/;
