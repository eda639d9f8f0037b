import type { RecordRequest } from '@trireme/apiserver';
import { hasCode, messageOf } from '@trireme/base';
import type { HttpHandler, HttpRequest, HttpResponse, Logger } from '@trireme/ports';
import { BadRequest } from '../../messages.ts';
import { type JoinRole, refusalText, tokenIdOf } from '../../tokens/token.ts';
import type { JoinTokens } from '../join/join-tokens.ts';
import { type MemberRequest, type MemberRoute, text } from './member-route.ts';

export interface MemberApiDeps {
  readonly logger: Logger;
  readonly tokens: Pick<JoinTokens, 'check'>;
  readonly recordRequest: RecordRequest;
}

const prefix = '/trireme/v1/';
/** A client may send texts of any length. */
const longestNote = 256;

/** Authorizes, answers and audits requests below /trireme/v1, and passes all others to `next`. The first matching route answers. */
export function withMemberApi(deps: MemberApiDeps, routes: readonly MemberRoute[], next: HttpHandler): HttpHandler {
  return async (request, peer) => {
    if (!request.path.startsWith(prefix)) return next(request, peer);
    const route = routes.find(({ method, path }) =>
      method ? method === request.method && path === request.path : request.path.startsWith(path),
    );
    const role = route?.access === 'everybody' ? undefined : route?.access;
    const token = role && (await checkToken(deps, request, role));
    const user =
      token && !token.refusal
        ? { name: `trireme:join-token:${token.id}`, groups: [`trireme:joining-${role}s`] }
        : undefined;
    return deps.recordRequest({ request, peer, user }, async (annotations) => {
      const note: MemberRequest['note'] = (facts) => {
        for (const [name, value] of Object.entries(facts))
          if (value !== undefined) annotations.set(`trireme.dev/${name}`, String(value).slice(0, longestNote));
      };
      note({ 'token-id': token?.id });
      if (!route) return text(404, `no ${request.method} ${request.path}`);
      if (!route.access && !peer.certificate?.organizations.includes('system:masters'))
        return text(403, 'only administrators may read the status, and manage tokens, keys and machines');
      return token?.refusal ?? route.answer({ ...request, peer, note }).catch((error) => failure(deps, request, error));
    });
  };
}

/** A joining machine stops on 4xx, which means that its request is wrong, and retries on everything else. */
function failure({ logger }: MemberApiDeps, { path }: HttpRequest, error: unknown): HttpResponse {
  logger.log('warn', 'member API request failed', { path, error });
  if (error instanceof BadRequest || hasCode(error, 'invalid-request')) return text(400, messageOf(error));
  return text(hasCode(error, 'name-taken') || hasCode(error, 'machine-removed') ? 409 : 503, messageOf(error));
}

/** `refusal` is undefined if the token is valid for the role. */
async function checkToken(
  deps: MemberApiDeps,
  request: HttpRequest,
  role: JoinRole,
): Promise<{ readonly id: string | undefined; readonly refusal: HttpResponse | undefined }> {
  const secret = /^Bearer (\S+)$/.exec(request.headers.authorization ?? '')?.[1];
  if (secret === undefined) return { id: undefined, refusal: text(401, refusalText('unknown', role)) };
  const refusal = await deps.tokens.check(role, secret).then(
    (ruling) => (ruling === 'valid' ? undefined : text(401, refusalText(ruling, role))),
    (error) => failure(deps, request, error),
  );
  return { id: tokenIdOf(secret), refusal };
}
