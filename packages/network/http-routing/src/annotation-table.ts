import type { Service } from '@trireme/schema/types/core/v1';

/** The annotations of an object. */
export type Annotations = Readonly<Record<string, string>>;

/** An annotation of an ingress controller that the data path does not follow. */
export type UnmetAnnotation = {
  readonly key: string;
  /** For an annotation that is implemented: why its value cannot be followed. */
  readonly cause?: string;
} & (
  | { readonly type: 'ignored' }
  | {
      /** A guard is an annotation that restricts access. Ignoring it could expose the backend. */
      readonly type: 'guard';
      /** The protection, for the message "... asks for a login". */
      readonly asksFor: string;
      /** The annotation applies to all Ingresses of the same host. */
      readonly coversHost: boolean;
    }
);

export const nginxPrefix = 'nginx.ingress.kubernetes.io/';

/** The prefixes of ingress controllers. Other annotations belong to other programs, such as cert-manager. */
const controllerKeys = anyOf(
  // ingress-nginx, Traefik, AWS, Azure, Caddy, and the prefix that older controllers shared.
  /^(.+\.)?ingress\.kubernetes\.io\//,
  /^kubernetes\.io\/ingress\./,
  /^(.+\.)?(nginx\.(org|com)|f5\.com)\//,
  /^(haproxy\.(org|com)|haproxy-ingress\.github\.io|(haproxy\.router|router|route)\.openshift\.io)\//,
  /^(.+\.)?(konghq\.com|projectcontour\.io|contour\.heptio\.com|apisix\.apache\.org|higress\.io|bunkerweb\.io)\//,
  /^ingress\.[^/]+\/|^k8s\.ngrok\.com\/|^zalando\.org\/skipper-|^traefik\./,
  /^networking\.gke\.io\/|^(beta\.)?cloud\.google\.com\/backend-config$/,
);

/** Names that count as guards under any prefix, so that a misspelled prefix cannot remove the protection. */
const guardNames = /(^|\/)(auth-(type|url|secret|signin|tls-.+)|(white|allow|deny|black)list-source-range)$/;

/** Names that match a pattern in `guards`, but do not restrict access. */
const lookAlikes = anyOf(
  /^cors-|^(rate-)?limit-|^(session|proxy)-cookie-|^service\.sticky\.|^hsts|^modsecurity-transaction-id$/,
  /^(enable-)?access[-_]log|^opentelemetry-|^opentracing-|^secure-backends$|^server-tokens$|^satisfy$|^ssl-policy$/,
  /^router\.tls\.(certresolver|domains\..+)$|^router\.observability\.|^manage-backend-security-group-rules$/,
);

/** Names that affect only routing, tuning or monitoring. Checked after `guards`. */
const harmless = anyOf(
  /timeout|buffer|body-size|keep-?alive|retr(y|ies)|next-upstream|max-?(conn|fail|request|pending)|slow-start/,
  /affinity|sticky|session|balance|lb-method|hash|weight|canary|blue-green|mirror|priority|upstream|backend-protocol/,
  /rewrite|redirect|regex|app-root|^path|strip-path|pathmatcher|rulesyntax|rule-type|^preserve-|host-?header|alias/,
  /header|forwarded|websocket|grpc|http2|proxy-protocol|cors|^(protocol|server-proto|server-ssl|ssl-services|set-host)$/,
  /health|^check|success-codes|log|trac(e|ing)|error|default-backend|compress|gzip|cache|^tags$|^group\./,
  /^service\.(serversscheme|nativelb|nodeportlb)|^target-|^ip-address-type$|^subnets$|static-ip|use-cluster-ip/,
  /cipher|certificate|^ssl-cert$|^mergeable-ingress-type$|^load-balancer-(type|name)$|^ingress\.class$/,
  /^(backends|forwarding-rule|https-forwarding-rule|https-target-proxy|url-map)$/,
);

interface Guard {
  /** Tested with the name after the prefix, in lower case. */
  readonly name: RegExp;
  readonly asksFor: string;
  /** True if the value, in lower case, turns the restriction off. An empty value always does. */
  readonly isOpen?: (value: string, sibling: (name: string) => string) => boolean;
  readonly coversHost?: true;
}

export const itemsOf = (list: string): readonly string[] => list.split(/[\s,]+/).filter((item) => item !== '');
const isOff = (value = ''): boolean => ['false', 'off', 'none', 'no', '0', 'f'].includes(value);

/** The first entry that matches a name decides. */
const guards: readonly Guard[] = [
  {
    name: /^auth-tls-/,
    asksFor: 'a client certificate',
    isOpen: (_, sibling) => sibling('auth-tls-verify-client') === 'off',
    coversHost: true,
  },
  { name: /^router\.tls\.options$/, asksFor: 'TLS options', coversHost: true },
  { name: /mutual|mtls|client-(ca|crt|cert)|verify-client/, asksFor: 'a client certificate', isOpen: isOff },
  { name: /passthrough/, asksFor: 'TLS up to the pod', isOpen: isOff, coversHost: true },
  {
    name: /^(proxy-ssl-(verify|secret)|secure-verify.*|server-(ca|crt))$/,
    asksFor: 'verified TLS to the pod',
    isOpen: isOff,
  },
  { name: /^service\.serverstransport$/, asksFor: 'verified TLS to the pod' },
  { name: /^tls-minimum-protocol-version$/, asksFor: 'TLS 1.3', isOpen: (value) => /^1\.[012]$/.test(value) },
  { name: /^auth-(type|url)$/, asksFor: 'a login', isOpen: isOff },
  {
    name: /auth|jwt|oidc|saml|ldap|login|passw|api-?key|(^|[-_.])sso/,
    asksFor: 'a login',
    isOpen: (value, sibling) => isOff(value) || sibling('auth-type') === 'none',
  },
  { name: /(deny|black|block)[-_]?list/, asksFor: 'an address filter' },
  {
    name: /(allow|white)[-_]?list|source-range|cidr/,
    asksFor: 'an address filter',
    isOpen: (value) => ['0.0.0.0/0', '::/0'].every((range) => itemsOf(value).includes(range)),
  },
  { name: /security-group/, asksFor: 'an address filter' },
  { name: /(^|nlb-)scheme$/, asksFor: 'a private address', isOpen: (value) => value === 'internet-facing' },
  { name: /private|internal/, asksFor: 'a private address', isOpen: isOff },
  {
    name: /entry-?points$/,
    asksFor: 'certain entry points only',
    isOpen: (value) => itemsOf(value).some((name) => name === 'web' || name === 'http'),
  },
  { name: /^protocols$/, asksFor: 'HTTPS only', isOpen: (value) => itemsOf(value).includes('http') },
  { name: /^listen-ports$/, asksFor: 'certain ports only', isOpen: (value) => /\b80\b/.test(value) },
  { name: /allow-http$/, asksFor: 'HTTPS only', isOpen: (value) => value === 'true' },
  {
    name: /^router\.tls$|^redirect-entry-point$|https-only|^ssl-temporary-redirect$/,
    asksFor: 'HTTPS only',
    isOpen: isOff,
  },
  { name: /waf|modsec|owasp|app[-_]protect|shield|csrf|web-acl/, asksFor: 'a web application firewall', isOpen: isOff },
  { name: /^server-snippets?$/, asksFor: 'configuration that may restrict access', coversHost: true },
  {
    name: /snippet|^config-|^cr-|^override$|backend-config|frontendconfig/,
    asksFor: 'configuration that may restrict access',
  },
  { name: /middleware|plugin|polic(y|ies)|filter|lua|^actions\./, asksFor: 'middleware that may restrict access' },
  {
    name: /allow|deny|block|restrict|access|acl|secur|protect|verify|geo|predicate|^conditions\.|^(methods|snis|headers\..+)$/,
    asksFor: 'a restriction of requests',
  },
];

/** The names by which controllers redirect all requests to HTTPS. */
const redirectNames = /^((force-)?ssl-redirect|redirect-to-https|http-to-https|force-https)$/;

/** Parses a boolean in the spellings of Go, which controllers accept. Undefined for any other text. */
export function parseSwitch(value: string | undefined): boolean | undefined {
  if (/^(1|t|true)$/i.test(value ?? '')) return true;
  return /^(0|f|false)$/i.test(value ?? '') ? false : undefined;
}

/** The annotations that ask to redirect to HTTPS even without a certificate. ingress-nginx's `ssl-redirect` does not. */
export function forcedRedirectKeys(annotations: Annotations): readonly string[] {
  return Object.keys(annotations).filter(
    (key) =>
      key !== `${nginxPrefix}ssl-redirect` &&
      controllerKeys.test(key) &&
      redirectNames.test(nameOf(key)) &&
      !['', 'disabled'].includes(plainValue(annotations[key])) &&
      !isOff(plainValue(annotations[key])),
  );
}

/**
 * Classifies the annotations of ingress controllers, except those in `followed`. An unknown name counts as a guard, because it may
 * restrict access. Unknown names of ingress-nginx are ignored: `guards` covers all of its restrictions. So are those under
 * traefik.io, which Traefik does not read.
 */
export function unmetAnnotations(
  annotations: Annotations = {},
  followed: readonly string[] = [],
): readonly UnmetAnnotation[] {
  return Object.keys(annotations)
    .filter((key) => (controllerKeys.test(key) || guardNames.test(key)) && !followed.includes(key))
    .sort()
    .flatMap((key) => classify(key, annotations));
}

function classify(key: string, annotations: Annotations): readonly UnmetAnnotation[] {
  const name = nameOf(key);
  const value = plainValue(annotations[key]);
  if (value === '') return [];
  if (lookAlikes.test(name)) return [{ key, type: 'ignored' }];
  const guard = guards.find((each) => each.name.test(name));
  if (guard) {
    const sibling = (other: string): string => plainValue(annotations[key.slice(0, -name.length) + other]);
    if (guard.isOpen?.(value, sibling)) return [];
    return [{ key, type: 'guard', asksFor: guard.asksFor, coversHost: guard.coversHost ?? false }];
  }
  if (key.startsWith(nginxPrefix) || key.startsWith('traefik.io/') || harmless.test(name))
    return [{ key, type: 'ignored' }];
  return [{ key, type: 'guard', asksFor: 'something unknown that may restrict access', coversHost: false }];
}

/** A message for each guard in the annotations. */
export function guardsIn(annotations: Annotations | undefined): readonly string[] {
  return unmetAnnotations(annotations).flatMap((each) => (each.type === 'guard' ? [guardText(each)] : []));
}

export function guardText({ key, asksFor, cause }: Extract<UnmetAnnotation, { type: 'guard' }>): string {
  return `annotation "${key}" asks for ${asksFor}, ${cause ? `but ${cause}` : 'which Trireme cannot provide'}`;
}

export function ignoredText({ key, cause }: UnmetAnnotation): string {
  return `annotation "${key}"${cause ? `: ${cause}` : ' has no effect'}`;
}

/** Annotations that give a cloud load balancer a private address, a firewall or TLS. */
const balancerGuards =
  /^(service\.(beta\.)?kubernetes\.io|networking\.gke\.io|cloud\.google\.com)\/.*(internal|private|scheme|security-group|allowed|ssl-cert|load-balancer-type$)/;

/** The warnings for a client that writes a Service of type LoadBalancer. */
export function balancerWarnings({ metadata: { annotations = {} }, spec }: Service): readonly string[] {
  if (spec?.type !== 'LoadBalancer' || (spec.loadBalancerClass && !spec.loadBalancerClass.startsWith('trireme.dev/')))
    return [];
  return Object.entries(annotations)
    .filter(
      ([key, value]) =>
        balancerGuards.test(key) && !/^(|false|internet-facing|external|nlb.*)$/.test(plainValue(value)),
    )
    .map(
      ([key]) =>
        `annotation "${key}" protects nothing at Trireme's own load balancer; restrict clients with spec.loadBalancerSourceRanges`,
    );
}

const nameOf = (key: string): string => key.slice(key.indexOf('/') + 1).toLowerCase();
const plainValue = (value = ''): string => value.trim().toLowerCase();

function anyOf(...patterns: readonly RegExp[]): RegExp {
  return new RegExp(patterns.map(({ source }) => source).join('|'));
}
