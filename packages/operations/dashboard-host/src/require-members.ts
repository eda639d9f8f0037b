import { emptyBytes } from '@trireme/base';
import { errorOfResponse } from '@trireme/client';
import { membersPath } from '@trireme/membership';
import { type HttpTransport, readBody } from '@trireme/ports';

/** Throws a StatusError if the server is not Trireme, or if the user may not see its members. */
export async function requireMembers(transport: HttpTransport): Promise<void> {
  const request = { method: 'GET', path: membersPath, headers: {} };
  const { status, body } = await transport.request(request);
  const bytes = (await readBody(body, 1024 * 1024)) ?? emptyBytes;
  if ([401, 403, 404].includes(status)) throw errorOfResponse(status, bytes, request);
}
