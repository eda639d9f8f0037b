import { statusErrors } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';

export type MediaForm = 'json' | 'yaml' | 'protobuf';

/** The form of the answer that the client accepts. */
export interface Output {
  readonly form: MediaForm;
  /** The requested transformation. */
  readonly as: 'object' | 'table' | 'partial';
  /** The version of the transformed object. Default v1. */
  readonly metaVersion?: 'v1' | 'v1beta1' | undefined;
  readonly pretty: boolean;
}

export const mediaTypes: Readonly<Record<MediaForm, string>> = {
  json: 'application/json',
  yaml: 'application/yaml',
  protobuf: 'application/vnd.kubernetes.protobuf',
};

const formOf: Readonly<Record<string, MediaForm>> = {
  'application/json': 'json',
  'application/yaml': 'yaml',
  'application/vnd.kubernetes.protobuf': 'protobuf',
  'application/*': 'json',
  '*/*': 'json',
};

const acceptedText = ['application/json', 'application/yaml', 'application/vnd.kubernetes.protobuf'];

/** The forms of an endpoint's objects. */
export interface Forms {
  /** False if they have no columns to show as a Table, as reviews have none. Default true. */
  readonly tables?: boolean | undefined;
  /**
   * False if they have no protobuf form, as custom resources have none. Default true. Their metadata always has one.
   */
  readonly protobuf?: boolean | undefined;
}

/** Chooses the form of the answer from the Accept header. Throws 406 if the endpoint has none of the accepted forms. */
export function negotiateOutput(
  accept: string | undefined,
  query: URLSearchParams,
  userAgent = '',
  { tables = true, protobuf = true }: Forms = {},
): Output {
  const pretty = wantsPretty(query, userAgent);
  if (!accept) return { form: 'json', as: 'object', pretty };
  for (const { type, parameters } of parseMediaTypes(accept)) {
    const form = getOwn(formOf, type);
    if (!form) continue;
    const as = transformationOf(parameters, form);
    if (!as || (as === 'table' && !tables) || (as === 'object' && form === 'protobuf' && !protobuf)) continue;
    return {
      form,
      as,
      pretty,
      ...(as !== 'object' && parameters.get('v') === 'v1beta1' && { metaVersion: 'v1beta1' }),
    };
  }
  throw statusErrors.notAcceptable(acceptedText);
}

export interface MediaType {
  readonly type: string;
  readonly parameters: ReadonlyMap<string, string>;
}

/** Most clients of a kind send the same header. */
const knownTypes = new Map<string, readonly MediaType[]>();
const mostKnownTypes = 1000;

/** The media types of an Accept header in order of preference. */
export function parseMediaTypes(header: string): readonly MediaType[] {
  const known = knownTypes.get(header);
  if (known) return known;
  if (knownTypes.size >= mostKnownTypes) knownTypes.clear();
  const types = readMediaTypes(header);
  knownTypes.set(header, types);
  return types;
}

function readMediaTypes(header: string): readonly MediaType[] {
  const parsed = header.split(',').map((part, index) => {
    const [type = '', ...rest] = part.split(';').map((text) => text.trim());
    const parameters = new Map(
      rest.map((text) => {
        const at = text.indexOf('=');
        return at < 0
          ? [text.toLowerCase(), '']
          : [text.slice(0, at).toLowerCase(), text.slice(at + 1).replaceAll('"', '')];
      }),
    );
    return { type: type.toLowerCase(), parameters, quality: Number(parameters.get('q') ?? 1), index };
  });
  return parsed.filter(({ quality }) => quality > 0).sort((a, b) => b.quality - a.quality || a.index - b.index);
}

function transformationOf(parameters: ReadonlyMap<string, string>, form: MediaForm): Output['as'] | undefined {
  const as = parameters.get('as');
  if (as === undefined) return 'object';
  const version = parameters.get('v') ?? 'v1';
  if ((parameters.get('g') ?? 'meta.k8s.io') !== 'meta.k8s.io') return undefined;
  // v1beta1 differs only in its name. No client requests it in protobuf.
  if (version !== 'v1' && (version !== 'v1beta1' || form === 'protobuf')) return undefined;
  if (as === 'Table') return form === 'protobuf' ? undefined : 'table';
  if (as === 'PartialObjectMetadata' || as === 'PartialObjectMetadataList') return 'partial';
  return undefined;
}

/** The apiVersion of Table, PartialObjectMetadata and its list. */
export function metaApiVersion({ metaVersion = 'v1' }: Output): string {
  return `meta.k8s.io/${metaVersion}`;
}

/** As upstream: if requested, and by default for command-line tools and browsers. */
function wantsPretty(query: URLSearchParams, userAgent: string): boolean {
  const parameter = query.get('pretty');
  if (parameter !== null) return parameter !== '0' && parameter !== 'false';
  return userAgent.startsWith('curl') || userAgent.startsWith('Wget') || userAgent.startsWith('Mozilla/5.0');
}
