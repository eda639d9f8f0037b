import { emptyBytes, messageOf } from '@trireme/base';
import type { HttpResponse, Time } from '@trireme/ports';
import { joinStreams } from '@trireme/streaming';
import { forwardedHeaders, returnedHeaders } from '../handlers/proxy/proxied-headers.ts';
import type { RequestContext } from '../request/context.ts';
import { respondText } from '../request/respond.ts';
import type { RemoteGroupVersion } from './remote-group-version.ts';
import { userHeaders } from './user-headers.ts';

/** Forwards a request to the server of a group version, with the user's name and groups in place of credentials. */
export async function proxyToServer(
  time: Time,
  { request, peer, info, user }: Pick<RequestContext, 'request' | 'peer' | 'info' | 'user'>,
  { isAvailable, connect }: RemoteGroupVersion,
): Promise<HttpResponse> {
  if (!isAvailable) return respondText(503, 'service unavailable\n');
  let response: HttpResponse;
  try {
    const headers = { ...forwardedHeaders(request.headers, peer, info.path), ...userHeaders(user) };
    response = await connect().request({ ...request, headers, headerValues: undefined });
  } catch (error) {
    return respondText(503, `error trying to reach service: ${messageOf(error)}\n`);
  }
  const { status, stream: far, body } = response;
  const returned = returnedHeaders(response.headers);
  if (status !== 101 || !far) return { status, headers: returned, body };
  const { upgrade = '' } = response.headers;
  return {
    status,
    headers: { ...returned, connection: 'Upgrade', upgrade },
    body: emptyBytes,
    onUpgrade: (near) => joinStreams(near, far, time),
  };
}
