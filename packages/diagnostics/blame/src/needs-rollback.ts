import { releaseOfObject } from '@trireme/helm-releases';
import { changedFields } from '@trireme/history-client';
import type { ApiObject } from '@trireme/schema';

const portNumber = /\.ports\[[^\]]*\]\.(port|containerPort)$/;
const alternative = /^(.*(?:Probe|\.env\[[^\]]*\]))\.(httpGet|tcpSocket|exec|grpc|value|valueFrom\.\w+)\b/;

/**
 * True if a revert of this write of Helm can make the next upgrade fail. Without server-side apply, Helm removes only what its last
 * revision has. So a restored port, kind of probe or source of a variable would stay beside the next one, which is invalid.
 */
export function needsRollback(before: ApiObject, after: ApiObject, writer = ''): boolean {
  const isApplied = after.metadata.managedFields?.some(
    ({ manager, operation }) => manager === writer && operation === 'Apply',
  );
  if (!/helm/i.test(writer) || isApplied || !releaseOfObject(after)) return false;
  const paths = changedFields(before, after).map(({ path }) => path);
  const choices = paths.map((path) => alternative.exec(path)).filter((match) => match !== null);
  return (
    paths.some((path) => portNumber.test(path)) ||
    choices.some(([, place, choice]) => choices.some((other) => other[1] === place && other[2] !== choice))
  );
}
