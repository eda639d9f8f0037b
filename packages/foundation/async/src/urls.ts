// `new URL(text, base)` lets the text choose the server: '//other/x' is a path and also a host. So callers say which they mean.

/** The URL of a path, with its query, on the server `origin`. No path changes the server. */
export function urlAt(origin: string, path: string): URL {
  return new URL(`${origin}${path.startsWith('/') ? '' : '/'}${path}`);
}

/** Resolves a link, such as the Location of a redirect, which may name another server. Undefined for an invalid one. */
export function resolveReference(reference: string, base: string): URL | undefined {
  return URL.canParse(reference, base) ? new URL(reference, base) : undefined;
}
