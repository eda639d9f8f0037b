import { chooseDestination, compileRule, createHostTable, type HttpRouting } from '@trireme/http-routing';

/**
 * Who answers a request such as 'GET http://example.com/a?b=c', with headers as further words ('version=two'): a Service's port as
 * 'default/web:80', a redirect as '302', or a status such as '404'.
 */
export function requestTo({ listeners }: HttpRouting, request: string): string {
  const [method = '', address = '', ...fields] = request.split(' ');
  const [, scheme, host = '', given, path = '', query = ''] =
    /^(https?):\/\/([^/:]+):?(\d*)([^?]*)\??(.*)$/.exec(address) ?? [];
  const port = Number(given || (scheme === 'https' ? 443 : 80));
  const listener = listeners.find((each) => each.port === port && !each.gatewayUid);
  if (!listener) return 'refused';
  const headers = new Map(fields.map((field) => field.split('=') as [string, string]));
  const facts = { method, path, query, header: (name: string) => headers.get(name) };
  const rules = createHostTable(listener.hosts.map(({ host, rules: own }) => [host, own])).find(host);
  const rule = rules?.find((each) => compileRule(each).matches(facts));
  if (!rule) return '404';
  const redirect = rule.filters?.find((filter) => filter.type === 'redirect');
  if (redirect) return String(redirect.status);
  const chosen = chooseDestination(rule.destinations, 0);
  if (!chosen) return '500';
  return 'status' in chosen
    ? String(chosen.status)
    : `${chosen.backend.namespace}/${chosen.backend.service}:${chosen.backend.port}`;
}
