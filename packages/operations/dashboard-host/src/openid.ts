import { createHttpsTransport } from '@trireme/adapter-http';
import { emptyBytes, utf8 } from '@trireme/base';
import { type Headers, type HttpResponse, readBody } from '@trireme/ports';
import * as oauth from 'oauth4webapi';
import { redirect } from './answers.ts';
import { cookieValues } from './browser-headers.ts';

export interface OpenIdOptions {
  readonly issuerUrl: string;
  /** The API servers must accept it as an audience. */
  readonly clientId: string;
  /** Absent for a public client. */
  readonly clientSecret?: string | undefined;
  readonly scopes: string;
  /** In PEM. Default: the CAs of the system. */
  readonly ca?: string | undefined;
  /** The address of the dashboard, with a final slash. */
  readonly url: string;
}

/** The authorization code flow with PKCE. Both steps throw if the provider refuses or cannot be reached. */
export interface OpenIdFlow {
  /** Sends the browser to the provider. */
  begin(): Promise<HttpResponse>;
  /** Returns the ID token. */
  finish(headers: Headers, query: URLSearchParams): Promise<string>;
}

const attemptCookie = 'trireme-openid';
const [timeoutMs, maxAnswerBytes] = [15_000, 1024 * 1024];

export function createOpenIdFlow(options: OpenIdOptions): OpenIdFlow {
  const client = { client_id: options.clientId };
  const callback = new URL(`${options.url}login/callback`);
  const issuer = new URL(options.issuerUrl);
  const http = { [oauth.customFetch]: fetchTrusting(options.ca) };
  const discover = async () => oauth.processDiscoveryResponse(issuer, await oauth.discoveryRequest(issuer, http));
  return {
    async begin() {
      const { authorization_endpoint: endpoint = '' } = await discover();
      const [state, nonce, verifier] = [
        oauth.generateRandomState(),
        oauth.generateRandomNonce(),
        oauth.generateRandomCodeVerifier(),
      ];
      const challenge = {
        code_challenge: await oauth.calculatePKCECodeChallenge(verifier),
        code_challenge_method: 'S256',
      };
      const query = {
        ...client,
        ...challenge,
        state,
        nonce,
        response_type: 'code',
        scope: options.scopes,
        redirect_uri: callback.href,
      };
      const url = new URL(endpoint);
      for (const [name, value] of Object.entries(query)) url.searchParams.set(name, value);
      const flags = `Path=${callback.pathname}; Max-Age=900; HttpOnly; Secure; SameSite=Lax`;
      return redirect(url.href, { 'set-cookie': `${attemptCookie}=${state}.${nonce}.${verifier}; ${flags}` });
    },
    async finish(headers, query) {
      const [state, nonce, verifier] = cookieValues(headers, attemptCookie)[0]?.split('.') ?? [];
      if (!state || !nonce || !verifier) throw new Error('this browser has not begun to sign in, or took too long');
      const provider = await discover();
      const code = oauth.validateAuthResponse(provider, client, query, state);
      const proof = proofFor(provider, options.clientSecret);
      const answer = await oauth.authorizationCodeGrantRequest(
        provider,
        client,
        proof,
        code,
        callback.href,
        verifier,
        http,
      );
      const tokens = await oauth.processAuthorizationCodeResponse(provider, client, answer, {
        expectedNonce: nonce,
        requireIdToken: true,
      });
      return tokens.id_token ?? '';
    },
  };
}

/** Prefers the body, because some providers, Google among them, do not decode the escapes that RFC 6749 demands in the header. */
function proofFor(provider: oauth.AuthorizationServer, secret: string | undefined): oauth.ClientAuth {
  if (!secret) return oauth.None();
  const takesBody = provider.token_endpoint_auth_methods_supported?.includes('client_secret_post');
  return takesBody ? oauth.ClientSecretPost(secret) : oauth.ClientSecretBasic(secret);
}

/** The global `fetch` cannot be given a CA. */
function fetchTrusting(ca: string | undefined) {
  return async (
    address: string,
    sent: { method: string; headers: Headers; body?: URLSearchParams | undefined },
  ): Promise<Response> => {
    const { origin, pathname, search } = new URL(address);
    const transport = createHttpsTransport({ endpoints: [origin], tls: { ca } });
    try {
      const request = {
        method: sent.method,
        path: `${pathname}${search}`,
        headers: sent.headers,
        body: sent.body && utf8(String(sent.body)),
      };
      const { status, headers, body } = await transport.request({ ...request, signal: AbortSignal.timeout(timeoutMs) });
      const { 'set-cookie': _cookies, ...plain } = headers;
      return new Response(new Uint8Array((await readBody(body, maxAnswerBytes)) ?? emptyBytes), {
        status,
        headers: plain,
      });
    } finally {
      await transport.close?.();
    }
  };
}
