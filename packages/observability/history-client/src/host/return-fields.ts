import { isStatus, managersAfterRepair } from '@trireme/api-machinery';
import { requestJson } from '@trireme/client';
import type { HttpTransport } from '@trireme/ports';
import type { ApiObject } from '@trireme/schema';

/** Controllers write the status several times right after a repair. */
const maxAttempts = 20;

/**
 * Completes a write of `blame`, `undelete` or the dashboard: gives up the fields that it took, so that the next server-side apply
 * of their owner has no conflict. `path`: that of the object, without a subresource. `former`: the version that the write has
 * restored, or else the one before the write, with its managedFields. It needs the permissions get and patch.
 */
export async function returnFields(
  transport: HttpTransport,
  path: string,
  former: Pick<ApiObject, 'metadata'>,
): Promise<void> {
  const what = 'the change is made, but the next apply may need --force-conflicts: return its fields to their managers';
  const headers = { 'content-type': 'application/merge-patch+json' };
  for (let attempt = 1; ; attempt++) {
    try {
      const repaired = await requestJson<ApiObject>(transport, { path, what });
      const managedFields = managersAfterRepair(repaired, former);
      const body = { metadata: { resourceVersion: repaired.metadata.resourceVersion, managedFields } };
      if (managedFields) await requestJson(transport, { method: 'PATCH', path, headers, body, what });
      return;
    } catch (error) {
      // The write may have removed the last finalizer.
      if (isStatus(error, 'NotFound')) return;
      if (!isStatus(error, 'Conflict') || attempt === maxAttempts) throw error;
    }
  }
}
