import { urlAt } from '@trireme/async';
import { messageOf, utf8 } from '@trireme/base';
import { type HttpHandler, type HttpRequest, type HttpResponse, type HttpTransport, readBody } from '@trireme/ports';
import { failure, failureOf, json, readField, redirect, text } from './answers.ts';
import { isEmbeddedElsewhere } from './browser-headers.ts';
import { createOpenIdFlow, type OpenIdFlow, type OpenIdOptions } from './openid.ts';
import { isToken, sessionCookies, signInOf } from './session-cookie.ts';

/** Reaches the API with a user's token. */
type Connect = (token: string) => HttpTransport;

/**
 * Adds the routes that sign users in and out, and refuses the requests of other pages.
 *
 * | route | effect |
 * |---|---|
 * | `POST /login` | signs in with `{token}` |
 * | `GET /login/openid`, `GET /login/callback` | sign in at an OpenID provider |
 * | `POST /logout` | removes the cookies |
 */
export function withLogin(inner: HttpHandler, connect: Connect, openId: OpenIdOptions | undefined): HttpHandler {
  const flow = openId && createOpenIdFlow(openId);
  const route: HttpHandler = async (request, peer) => {
    const { headers, method, path } = request;
    const action = `${method} ${path.split('?', 1)[0]}`;
    const signIn = signInOf(headers);
    if (isEmbeddedElsewhere(headers)) return foreign();
    if (action === 'POST /login') return await signInWithToken(connect, request);
    if (signIn && headers.origin !== undefined && headers.origin !== signIn.origin) return foreign();
    if (action === 'POST /logout')
      return signIn ? json({}, 200, { 'set-cookie': sessionCookies(undefined) }) : json({});
    if (flow && action === 'GET /login/openid') return await flow.begin().catch(notSignedIn);
    if (flow && action === 'GET /login/callback')
      return await finishOpenId(connect, flow, new URL(openId.url), request).catch(notSignedIn);
    // Tokens expire.
    if (action === 'GET /session' && signIn && !(await isAccepted(connect, signIn.token)))
      return await inner({ ...request, headers: { ...headers, cookie: '' } }, peer);
    return await inner(request, peer);
  };
  return (request, peer) => route(request, peer).catch(failureOf);
}

const foreign = (): HttpResponse => failure(403, 'the dashboard accepts no requests from other pages');

async function signInWithToken(connect: Connect, request: HttpRequest): Promise<HttpResponse> {
  const { 'content-type': type = '', origin = '' } = request.headers;
  // Browsers let only pages of this origin send this type.
  if (!/^application\/json\s*(;|$)/.test(type))
    return failure(415, 'sign in: send {"token": "..."} as application/json');
  const token = (await readField(request, 'token'))?.replace(/^Bearer\s+/i, '') ?? '';
  if (!isToken(token) || !(await isAccepted(connect, token)))
    return failure(401, 'The cluster does not accept this token. It may have expired, or be incomplete.');
  return json({}, 200, { 'set-cookie': sessionCookies({ token, origin }) });
}

async function finishOpenId(connect: Connect, flow: OpenIdFlow, url: URL, request: HttpRequest): Promise<HttpResponse> {
  const token = await flow.finish(request.headers, urlAt(url.origin, request.path).searchParams);
  if (!isToken(token) || !(await isAccepted(connect, token)))
    throw new Error(
      "the cluster does not accept the provider's token. Its servers need the same --oidc-issuer-url and --oidc-client-id",
    );
  return redirect(url.href, { 'set-cookie': sessionCookies({ token, origin: url.origin }, url.pathname) });
}

function notSignedIn(error: unknown): HttpResponse {
  const { error: code, error_description: description } = error as { error?: string; error_description?: string };
  return text(401, `Signing in failed: ${[messageOf(error), code, description].filter(Boolean).join(': ')}`);
}

async function isAccepted(connect: Connect, token: string): Promise<boolean> {
  const { status, body } = await connect(token).request({
    method: 'POST',
    path: '/apis/authentication.k8s.io/v1/selfsubjectreviews',
    headers: { 'content-type': 'application/json' },
    body: utf8('{"apiVersion":"authentication.k8s.io/v1","kind":"SelfSubjectReview"}'),
  });
  await readBody(body, 64 * 1024);
  if (status >= 429) throw new Error(`check the token: the API answered ${status}. Try again`);
  return status !== 401;
}
