import { httpPortName } from '@trireme/http-routing';
import { type AuthServerDeps, askAuthServer } from './access/ask-auth-server.ts';
import type { MayReach } from './access/ask-outside.ts';
import type { BasicLogins } from './access/basic-logins.ts';
import { checkLogin } from './access/check-login.ts';
import { Exchange, type ExchangeContext } from './exchange.ts';
import { noRules, type PortRouting } from './port-routing.ts';

export interface LoginsDeps extends Pick<ExchangeContext, 'backends' | 'observer' | 'rateLimiter'> {
  /** By `listenerName`. */
  readonly routings: ReadonlyMap<string, PortRouting>;
  readonly basicLogins: BasicLogins;
  /** Undefined while egress is off. */
  mayReach(): MayReach | undefined;
}

/** Checks logins. Requests to their servers in the cluster take the same way as those of clients, but are not logged or counted. */
export function createLogins(deps: LoginsDeps): ExchangeContext['checkLogin'] {
  const { backends, rateLimiter, routings, basicLogins } = deps;
  const observer = { onBackendError: deps.observer.onBackendError, onFinished: () => undefined };
  // A server behind its own forward authentication would be asked without end.
  const checkInnerLogin: ExchangeContext['checkLogin'] = (login, fields) =>
    checkLogin({ basicLogins, ask: () => Promise.reject(new Error('its server needs a login too')) }, login, fields);
  const serve: AuthServerDeps['serve'] = (client, forward) => {
    const routing = (): PortRouting => routings.get(httpPortName(client.place.port)) ?? noRules;
    const exchange = new Exchange({ backends, rateLimiter, observer, routing, checkLogin: checkInnerLogin }, client);
    exchange.start(forward);
    return () => exchange.onGone();
  };
  return (login, fields, place) =>
    checkLogin(
      {
        basicLogins,
        ask: (auth, request) => askAuthServer({ mayReach: deps.mayReach(), serve }, auth, request, place),
      },
      login,
      fields,
    );
}
