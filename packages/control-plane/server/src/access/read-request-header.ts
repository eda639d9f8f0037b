import { readUserText } from '@trireme/adapter-terminal';
import type { RequestHeaderSettings } from '@trireme/apiserver';
import { CodedError } from '@trireme/base';
import type { AccessOptions } from '../server-options.ts';

/** The CA of the authenticating proxies, in PEM. Undefined without such proxies. */
export function readProxyCa({ requestheaderClientCaFile: file }: AccessOptions): string | undefined {
  return file === undefined ? undefined : readUserText(file);
}

/** The headers of authenticating proxies. As upstream, they have no effect without the CA. */
export function readRequestHeader(options: AccessOptions): RequestHeaderSettings | undefined {
  if (options.requestheaderClientCaFile === undefined) return undefined;
  const names = (text = ''): readonly string[] =>
    text
      .split(',')
      .map((name) => name.trim())
      .filter(Boolean);
  const usernameHeaders = names(options.requestheaderUsernameHeaders);
  if (usernameHeaders.length === 0)
    throw new CodedError(
      'invalid-authentication-flags',
      'authenticate users: --requestheader-client-ca-file needs --requestheader-username-headers, like X-Remote-User',
    );
  return {
    usernameHeaders,
    allowedNames: names(options.requestheaderAllowedNames),
    uidHeaders: names(options.requestheaderUidHeaders),
    groupHeaders: names(options.requestheaderGroupHeaders),
    extraHeaderPrefixes: names(options.requestheaderExtraHeadersPrefix),
  };
}
