import { messageOf } from '@trireme/base';
import { type BasicAuth, type ForwardAuth, type HeaderChanges, withVariables } from '@trireme/http-routing';
import { type Fields, fieldOf } from '@trireme/http1';
import type { Login, OwnAnswer } from '../action.ts';
import { changeFields } from '../change-fields.ts';
import { withoutLookAlikes } from '../forwarded-fields.ts';
import { limits } from '../limits.ts';
import { type AuthAnswer, type AuthRequest, authRequest, copiedValues } from './auth-request.ts';
import type { BasicLogins } from './basic-logins.ts';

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

const refusal = (status: number, text: string, fields: Fields = []): { readonly refusal: OwnAnswer } => ({
  refusal: { type: 'answer', status, text, fields },
});

/** Decides about a request that needs a login. `fields` are those for the endpoint. Never rejects. */
export async function checkLogin(deps: LoginDeps, login: Login, fields: Fields): Promise<LoginResult> {
  const { basicAuth, forwardAuth, needsOnlyOne } = login.access;
  const withheld = { remove: [...(forwardAuth?.copiedHeaders ?? []), ...(basicAuth ? ['authorization'] : [])] };
  const trusted = changeFields(withoutLookAlikes(fields, withheld), withheld);
  if (login.isWaived) return { fields: trusted };
  try {
    const refused = basicAuth && (await checkPassword(deps, basicAuth, login, fields));
    const isSettled = basicAuth && (refused ? !needsOnlyOne : needsOnlyOne);
    if (isSettled || !forwardAuth) return refused ?? { fields: trusted };
    const answer = await askInTime(deps, forwardAuth, login, fields);
    const add = answer.fields.filter(([name]) => name === 'set-cookie').map(([name, value]) => ({ name, value }));
    if (answer.status >= 200 && answer.status < 300)
      return { fields: changeFields(trusted, { set: copiedValues(forwardAuth, answer) }), answerChanges: { add } };
    const own = refusalFor(answer, forwardAuth, login);
    return { ...(refused && own.refusal.status !== 302 ? refused : own), answerChanges: { add } };
  } catch (error) {
    return refusal(500, `the login could not be checked: ${messageOf(error)}`);
  }
}

async function askInTime(
  { ask }: LoginDeps,
  auth: ForwardAuth,
  { variables }: Login,
  fields: Fields,
): Promise<AuthAnswer> {
  const late = new AbortController();
  const limit = setTimeout(() => late.abort(), limits.authServerMs);
  try {
    return await ask(auth, authRequest(auth, variables, fields, late.signal));
  } finally {
    clearTimeout(limit);
  }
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
