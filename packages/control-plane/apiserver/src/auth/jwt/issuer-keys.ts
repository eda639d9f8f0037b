import { followRedirects } from '@trireme/async';
import { isJsonObject, type JsonObject, toBase64, utf8 } from '@trireme/base';
import type { HttpTransport, Time } from '@trireme/ports';
import { readDocument } from '../../webhook/read-document.ts';
import type { RemoteServers } from '../../webhook/remote-servers.ts';
import type { JwtAuthenticator } from './authentication-configuration.ts';

/** The public keys of a token issuer: JSON Web Keys, read from the address in its discovery document. */
export interface IssuerKeys {
  /** The known keys. Rejects if the issuer never answered. */
  current(): Promise<readonly JsonObject[]>;
  /** The keys that the issuer has now, for a token that no known key verifies. At most one request in 10 s. */
  newer(): Promise<readonly JsonObject[]>;
}

const pauseMs = 10_000;

export function createIssuerKeys(
  { servers, time }: { readonly servers: RemoteServers; readonly time: Time },
  { url, discoveryURL, certificateAuthority }: JwtAuthenticator['issuer'],
): IssuerKeys {
  const caBundle = certificateAuthority && toBase64(utf8(certificateAuthority));
  const get = async (from: string): Promise<JsonObject> => {
    const { pathname, search } = new URL(from);
    const following: HttpTransport = {
      request: (request) => followRedirects(({ href }) => servers.connect({ url: href, caBundle }), from, request),
    };
    const found = await readDocument(time, following, `${pathname}${search}`);
    if (isJsonObject(found)) return found;
    throw new Error(`${from} has no JSON object`);
  };
  const read = async (): Promise<readonly JsonObject[]> => {
    const document = await get(discoveryURL ?? `${url.replace(/\/$/, '')}/.well-known/openid-configuration`);
    if (document.issuer !== url) {
      const got = JSON.stringify(document.issuer);
      throw new Error(`oidc: issuer did not match the issuer returned by provider, expected "${url}" got ${got}`);
    }
    const { keys } = await get(String(document.jwks_uri));
    return Array.isArray(keys) ? keys.filter(isJsonObject) : [];
  };
  let known: readonly JsonObject[] | undefined;
  let reading: Promise<readonly JsonObject[]> | undefined;
  let lastMs = Number.NEGATIVE_INFINITY;
  /** Requests at the same time share one answer, and so do those shortly after it. */
  const refresh = (): Promise<readonly JsonObject[]> => {
    if (reading && time.monotonic() - lastMs < pauseMs) return reading;
    lastMs = time.monotonic();
    reading = read().then((keys) => {
      known = keys;
      return keys;
    });
    return reading;
  };
  return {
    current: async () => known ?? (await refresh()),
    // The last keys still serve while the issuer does not answer.
    newer: () => refresh().catch(() => known ?? []),
  };
}
