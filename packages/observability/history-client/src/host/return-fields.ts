import { isRepairManager, isStatus, managersAfterRepair } from '@trireme/api-machinery';
import { requestJson } from '@trireme/client';
import type { HttpTransport } from '@trireme/ports';
import { type ApiObject, formatJson, parseExactJson } from '@trireme/schema';
import { replacedChoices } from '../replaced-choices.ts';
import { lastApplied } from '../without-noise.ts';

/** Controllers write the status several times right after a repair. */
const maxAttempts = 20;

/**
 * Completes a write of `blame`, `undelete` or the dashboard: gives up the fields that it took, so that the next server-side apply
 * of their owner has no conflict, and lets the next `kubectl apply` remove its `replacedChoices`. `path`: that of the object, without
 * a subresource. `former`: the version that the write has restored, or else the one before the write, with its managedFields. It needs
 * the permissions get and patch.
 */
export async function returnFields(
  transport: HttpTransport,
  path: string,
  former: Pick<ApiObject, 'metadata'>,
): Promise<void> {
  const what = 'the change is made, but the next apply may need --force-conflicts: return its fields to their managers';
  const headers = { 'content-type': 'application/merge-patch+json' };
  const patch = ({ metadata: { resourceVersion } }: ApiObject, metadata: object, query = '') => {
    const body = { metadata: { resourceVersion, ...metadata } };
    return requestJson<ApiObject>(transport, { method: 'PATCH', path: `${path}${query}`, headers, body, what });
  };
  for (let attempt = 1; ; attempt++) {
    try {
      let repaired = await requestJson<ApiObject>(transport, { path, what });
      const repair = repaired.metadata.managedFields?.find(isRepairManager);
      const text = repair && lastAppliedAfter(repaired);
      if (text)
        repaired = await patch(repaired, { annotations: { [lastApplied]: text } }, `?fieldManager=${repair.manager}`);
      const managedFields = managersAfterRepair(repaired, former);
      if (managedFields) await patch(repaired, { managedFields });
      return;
    } catch (error) {
      // The write may have removed the last finalizer.
      if (isStatus(error, 'NotFound')) return;
      if (!isStatus(error, 'Conflict') || attempt === maxAttempts) throw error;
    }
  }
}

/** Undefined if kubectl's annotation needs no change, is absent or is no JSON. */
function lastAppliedAfter(repaired: ApiObject): string | undefined {
  try {
    const applied = parseExactJson(repaired.metadata.annotations?.[lastApplied] ?? '{}');
    const { paths, manifest } = replacedChoices(applied as object, repaired);
    return paths.length > 0 ? `${formatJson(manifest)}\n` : undefined;
  } catch {
    return undefined;
  }
}
