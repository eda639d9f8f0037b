import { messageOf } from '@trireme/base';
import { type BasicAuth, type ForwardAuth, type HeaderChanges, withVariables } from '@trireme/http-routing';
import { endToEnd, type Fields, fieldOf } from '@trireme/http1';
import type { Login, OwnAnswer } from '../action.ts';
import { changeRequestFields } from '../forwarded-fields.ts';
import { limits } from '../limits.ts';
import { type AuthAnswer, type AuthRequest, authRequest, copiedValues } from './auth-request.ts';
import { type BasicLogins, credentialsOf } from './basic-logins.ts';

export interface LoginDeps {
  readonly basicLogins: BasicLogins;
  /** Rejects if the server cannot be asked. */
  ask(auth: ForwardAuth, request: AuthRequest): Promise<AuthAnswer>;
}

export type LoginResult = { readonly answerChanges?: HeaderChanges } & (
  | { readonly refusal: OwnAnswer }
  /** The headers for the endpoint. */
  | { readonly fields: Fields }
);

const refusal = (status: number, text: OwnAnswer['text'], fields: Fields = []): { readonly refusal: OwnAnswer } => ({
  refusal: { type: 'answer', status, text, fields },
});

/** Decides about a request that needs a login. `fields` are those for the endpoint. Never rejects. */
export async function checkLogin(deps: LoginDeps, login: Login, fields: Fields): Promise<LoginResult> {
  const { basicAuth, forwardAuth, needsOnlyOne } = login.access;
  const { keepsHeader = !basicAuth, userHeader } = basicAuth ?? {};
  const admit = (set: HeaderChanges['set'] = []): Fields => {
    const remove = [...(forwardAuth?.copiedHeaders ?? []), ...(keepsHeader ? [] : ['authorization'])];
    const user = userHeader
      ? [{ name: userHeader, value: credentialsOf(fieldOf(fields, 'authorization')).name ?? '' }]
      : [];
    return [{ remove, set: [...user, ...set] }, ...(login.laterChanges ?? [])].reduce(changeRequestFields, fields);
  };
  if (login.isWaived) return { fields: admit() };
  const late = new AbortController();
  const limit = forwardAuth && setTimeout(() => late.abort(), limits.authServerMs);
  try {
    const refused = basicAuth && (await checkPassword(deps, basicAuth, login, fields));
    const isSettled = basicAuth && (refused ? !needsOnlyOne : needsOnlyOne);
    if (isSettled || !forwardAuth) return refused ?? { fields: admit() };
    const request = authRequest(forwardAuth, login, fields, late.signal);
    const answer = await deps.ask(forwardAuth, request);
    const add = cookiesOf(answer, forwardAuth);
    if (answer.status >= 200 && answer.status < 300)
      return { fields: admit(copiedValues(forwardAuth, answer)), answerChanges: { add } };
    if (forwardAuth.traefik && !(answer.status === 401 && forwardAuth.signInUrl))
      return await passOn(answer, request, forwardAuth);
    const own = refusalFor(answer, forwardAuth, login);
    return { ...(refused && own.refusal.status !== 302 ? refused : own), answerChanges: { add } };
  } catch (error) {
    return refusal(500, `the login could not be checked: ${messageOf(error)}`);
  } finally {
    clearTimeout(limit);
  }
}

function cookiesOf({ fields }: AuthAnswer, { traefik }: ForwardAuth) {
  return fields
    .filter(([name, value]) => name === 'set-cookie' && (traefik?.cookies.includes(value.replace(/=.*/, '')) ?? true))
    .map(([name, value]) => ({ name, value }));
}

/** Gives the client the server's own answer, such as a redirect or a page for the login. */
async function passOn(
  { status, fields, body }: AuthAnswer,
  { usesTls, authority }: AuthRequest,
  { traefik }: ForwardAuth,
) {
  const origin = traefik?.keepsLocation ? '' : `${usesTls ? 'https' : 'http'}://${authority}`;
  const bytes = await body;
  const passed = endToEnd(fields, fieldOf(fields, 'connection'))
    .filter(([name]) => (bytes ? name !== 'content-length' : !name.startsWith('content-')))
    .map(([name, value]) => [name, name === 'location' && /^\/(?!\/)/.test(value) ? origin + value : value] as const);
  return refusal(status, bytes ?? 'a login is required', passed);
}

async function checkPassword({ basicLogins }: LoginDeps, auth: BasicAuth, { variables }: Login, fields: Fields) {
  const verdict = await basicLogins.verify(auth, fieldOf(fields, 'authorization'), variables.address);
  if (verdict === 'busy') return refusal(503, 'too many passwords wait to be checked');
  if (verdict) return undefined;
  const realm = Buffer.from(auth.realm.replaceAll(/["\\]/g, '\\$&')).toString('latin1');
  return refusal(401, 'a user name and a password are required', [['www-authenticate', `Basic realm="${realm}"`]]);
}

function refusalFor({ status, fields }: AuthAnswer, { signInUrl }: ForwardAuth, { variables }: Login) {
  if (status === 403) return refusal(403, 'access is denied');
  if (status !== 401) return refusal(500, `the login could not be checked: its server answered with ${status}`);
  if (signInUrl !== undefined)
    return refusal(302, 'a login is required', [['location', withVariables(signInUrl, variables)]]);
  return refusal(
    401,
    'a login is required',
    fields.filter(([name]) => name === 'www-authenticate'),
  );
}
