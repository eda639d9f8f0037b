import { isStatus } from '@trireme/api-machinery';
import { messageOf } from '@trireme/base';
import { requestJson } from '@trireme/client';
import { releaseOfObject } from '@trireme/helm-releases';
import { checkRepair, returnFields } from '@trireme/history-client/host';
import type { ApiObject } from '@trireme/schema';
import { caution } from '../state/overlays.ts';
import { ports } from './transport.ts';

const objectPath = /^\/(api|apis\/[^/]+)\/[^/]+(\/namespaces\/[^/]+)?\/[^/]+\/[^/]+/;

/** Makes a change, and returns the changed fields to their managers, so that the next apply of Helm or Flux has no conflict. */
export async function keepingManagers<T>(
  writtenPath: string,
  restored: ApiObject | undefined,
  change: () => Promise<T>,
): Promise<T> {
  const path = objectPath.exec(writtenPath)?.[0] ?? writtenPath;
  // A user can have the right to patch without the right to get. `returnFields` then reports that.
  const former =
    restored ?? (await requestJson<ApiObject>(ports.transport, { path }).catch(() => ({ metadata: { name: '' } })));
  const result = await change();
  await returnFields(ports.transport, path, former).catch((error: unknown) => {
    caution.value = messageOf(error);
  });
  return result;
}

/** Throws if the result of a dry run would make the next `helm upgrade` fail. */
export async function checkTried<T>(path: string, tried: T): Promise<T> {
  const after = tried as ApiObject;
  if (!releaseOfObject(after)) return tried;
  // The writes that replace a port or a probe need the right to get anyway.
  const current = await requestJson<ApiObject>(ports.transport, { path }).catch((error: unknown) =>
    isStatus(error, 'Forbidden') ? after : Promise.reject(error),
  );
  await checkRepair(ports.transport, current, after);
  return tried;
}
