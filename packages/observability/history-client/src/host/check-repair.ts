import { CodedError } from '@trireme/base';
import { type ReleaseName, releaseOfObject } from '@trireme/helm-releases';
import { getRelease, readContent } from '@trireme/helm-releases/host';
import type { HttpTransport } from '@trireme/ports';
import type { ApiObject } from '@trireme/schema';
import { replacedChoices } from '../replaced-choices.ts';

/**
 * Call it before a repair, and `returnFields` after it. Throws 'breaks-upgrade' if Helm applies the object on the client, and would fail
 * on the repaired one. Helm compares with its record, which only helm writes.
 */
export async function checkRepair(transport: HttpTransport, current: ApiObject, repaired: ApiObject): Promise<void> {
  const release = releaseOfObject(current);
  const isOnServer = current.metadata.managedFields?.some(
    ({ manager = '', operation }) => operation === 'Apply' && /helm/i.test(manager),
  );
  const { paths } = replacedChoices(current, repaired);
  if (!release || isOnServer || paths.length === 0) return;
  // A return to the record does no harm. If that cannot be read, the present object stands for it.
  const applied = await readApplied(transport, release, current).catch(() => current);
  const path = replacedChoices(applied ?? {}, repaired).paths.find((each) => paths.includes(each));
  if (path)
    throw new CodedError(
      'breaks-upgrade',
      `change ${path} of ${current.metadata.name}: refused, because the next "helm upgrade" of ${release.name} would add its own value to this one, and fail. Use "helm rollback" or "helm upgrade"`,
    );
}

/** An upgrade starts from the deployed revision, also if a later one has failed. */
async function readApplied(transport: HttpTransport, release: ReleaseName, { kind, metadata: own }: ApiObject) {
  const { latest, revisions } = await getRelease(transport, release);
  const { objects } = await readContent(transport, revisions.find(({ status }) => status === 'deployed') ?? latest);
  return objects.find(
    (each) => each.kind === kind && each.metadata.name === own.name && each.metadata.namespace === own.namespace,
  );
}
