import { ingressclasses } from '@trireme/schema/resources';
import { itemsOf } from '../../annotation-table.ts';
import { type AnnotationReader, anyText, matching, oneOf, onOrOff } from '../annotation-reader.ts';
import { triremeIngressClass } from '../our-class.ts';
import { joinSteps } from './join-steps.ts';
import { defaultsOf, findReferenced, tlsoptions } from './kinds.ts';
import { readMiddlewares, type Step } from './read-middlewares.ts';
import { type Reports, readSpec, type SpecReader } from './spec-reader.ts';

export type Scheme = 'http' | 'https';

/** The meaning of the annotations `router.*`, except Middlewares. */
export interface Router {
  /** Undefined if the Ingress does not say. */
  readonly schemes: readonly Scheme[] | undefined;
  readonly priority: number | undefined;
  /** For paths of the type ImplementationSpecific. */
  readonly pathMatcher: 'Path' | 'PathPrefix' | 'PathRegexp' | undefined;
}

export function readRouter(reader: AnnotationReader, isForTraefik: boolean): Router {
  const listed = readEntryPoints(reader.guarding('certain entry points only'));
  const hasTls = reader.guarding('HTTPS only').read('router.tls', onOrOff);
  const resolver = reader.read('router.tls.certresolver', anyText);
  const impliesTls = reader.peek('router.tls.options') ?? (isForTraefik && resolver);
  const schemes = hasTls || impliesTls ? (['https'] as const) : listed;
  // A file from k3s often names no class, and so gets the class trireme.
  const usesDefault = isForTraefik || schemes?.includes('http') === false;
  if (schemes?.includes('https') ?? true) readTlsOptions(reader.guarding('TLS options', 'host'), usesDefault);
  return {
    schemes,
    priority: Number(reader.read('router.priority', matching(/^-?\d{1,18}$/, 'a number'))) || undefined,
    pathMatcher: reader.read('router.pathmatcher', oneOf('Path', 'PathPrefix', 'PathRegexp')),
  };
}

export function reportsFor(reader: AnnotationReader, name: string): Reports {
  return { reject: (cause) => reader.reject(name, cause), ignore: (cause) => reader.ignore(name, cause) };
}

/** Traefik drops these headers of a client, so its endpoints trust them. */
const withoutForged: Step = {
  filters: [
    {
      type: 'request-headers',
      remove: ['prefix', 'server', 'tls-client-cert', 'tls-client-cert-info'].map((name) => `x-forwarded-${name}`),
    },
  ],
};

/** Appends the Middlewares of an Ingress to the effect of its other annotations. */
export function withMiddlewares(first: Step, reader: AnnotationReader): Step {
  const reports = reportsFor(reader.guarding('middleware that may restrict access'), 'router.middlewares');
  const steps = readMiddlewares(itemsOf(reader.read('router.middlewares', anyText) ?? ''), reader.view, reports);
  return [first, ...steps].reduce((all, step) => joinSteps(all, step, reports), withoutForged);
}

const aliasAnnotation = 'trireme.dev/entry-points';
const usualEntryPoints = new Map<string, Scheme>([
  ['web', 'http'],
  ['http', 'http'],
  ['websecure', 'https'],
  ['https', 'https'],
]);

/** An entry point with another name can be a private port or address. Only an administrator may declare it public. */
function readEntryPoints(reader: AnnotationReader): readonly Scheme[] | undefined {
  const names = itemsOf(reader.read('router.entrypoints', anyText)?.toLowerCase() ?? '');
  if (names.length === 0) return undefined;
  const className = triremeIngressClass.metadata.name;
  const aliases = itemsOf(
    reader.view.get(ingressclasses, className)?.metadata.annotations?.[aliasAnnotation]?.toLowerCase() ?? '',
  );
  const schemeOf = (name: string): Scheme | undefined =>
    usualEntryPoints.get(aliases.find((each) => each.startsWith(`${name}=`))?.slice(name.length + 1) ?? name);
  const schemes = [...new Set(names.flatMap((name) => schemeOf(name) ?? []))];
  const unknown = names.filter((name) => !schemeOf(name));
  if (unknown.length === 0) return schemes;
  const pairs = unknown.map((name) => `${name}=${/secure|https|tls/.test(name) ? 'websecure' : 'web'}`);
  const cause = `Trireme has only web and websecure (if all their clients may reach this Ingress, annotate IngressClass "${className}" with ${aliasAnnotation}=${[...aliases, ...pairs].join()})`;
  if (schemes.length === 0) return reader.reject('router.entrypoints', cause);
  reader.ignore('router.entrypoints', cause);
  return schemes;
}

function readTlsOptions(reader: AnnotationReader, usesDefault: boolean): void {
  const reports = reportsFor(reader, 'router.tls.options');
  const reference = reader.read('router.tls.options', anyText) ?? (usesDefault ? 'default' : undefined);
  if (reference === undefined) return;
  const all =
    reference === 'default'
      ? defaultsOf(tlsoptions, reader.view)
      : [findReferenced(tlsoptions, reference, reader.view)];
  for (const found of all) {
    if (typeof found === 'string') reports.reject(found);
    else readSpec(found, reports, readTlsOption);
  }
}

/** Accepts the options that the data path meets anyway. */
export function readTlsOption(spec: SpecReader): void {
  spec.read('minVersion', oneOf('VersionTLS10', 'VersionTLS11', 'VersionTLS12'));
  spec.ignore(
    'maxVersion',
    'cipherSuites',
    'curvePreferences',
    'preferServerCipherSuites',
    'alpnProtocols',
    'sniStrict',
  );
}
