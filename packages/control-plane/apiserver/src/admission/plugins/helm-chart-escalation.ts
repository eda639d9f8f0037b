import { statusErrors } from '@trireme/api-machinery';
import type { Authorizer } from '../../authz/authorizer.ts';
import type { AdmissionPlugin } from '../admission.ts';

const everything = { group: '*', resource: '*', subresource: '', namespace: '', name: '' };

/**
 * helm installs a HelmChart with all rights, and a chart can have a privileged pod for a server's machine. So only a user who has all
 * rights may say what is installed. The metadata stays open to others, such as the garbage collector.
 */
export function helmChartEscalation(authorizer: Authorizer): AdmissionPlugin {
  return {
    name: 'HelmChartEscalation',
    handles: ({ operation, kind: { ref } }) =>
      ref.group === 'helm.cattle.io' &&
      (ref.resource === 'helmcharts' || ref.resource === 'helmchartconfigs') &&
      (operation === 'CREATE' || operation === 'UPDATE'),
    async validate({ kind, name, object, old, user }) {
      if (old && JSON.stringify({ ...object, metadata: null }) === JSON.stringify({ ...old, metadata: null })) return;
      if ((await authorizer.authorize({ user, verb: '*', resource: everything })).allowed) return;
      const why = `its chart is installed with all rights in the cluster, which user "${user.name}" lacks. Run helm yourself, or ask an administrator`;
      throw statusErrors.forbidden(kind.ref, name, why);
    },
  };
}
