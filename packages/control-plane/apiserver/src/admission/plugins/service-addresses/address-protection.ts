import { statusErrors } from '@trireme/api-machinery';
import { ipaddresses, services } from '@trireme/schema/resources';
import type { Service } from '@trireme/schema/types/core/v1';
import type { IPAddress } from '@trireme/schema/types/networking/v1';
import type { ObjectStore } from '../../../store/object-store.ts';
import type { AdmissionPlugin } from '../../admission.ts';
import { writesOf } from '../../admission.ts';

/**
 * Refuses to delete the IPAddress of a Service, because another Service could then get the same address. Upstream
 * deletes the object, and a controller creates it again.
 */
export function addressProtection(store: ObjectStore): AdmissionPlugin {
  return {
    name: 'ServiceAddressProtection',
    handles: writesOf(ipaddresses, 'DELETE'),
    async validate({ old, name }) {
      const { group, resource, namespace, name: parent } = (old as IPAddress).spec.parentRef;
      if (group || resource !== 'services' || !namespace) return;
      const service = store.cached(services, namespace, parent)?.object as Service | undefined;
      if (!service?.spec.clusterIPs?.includes(name)) return;
      throw statusErrors.forbidden(ipaddresses, name, `Service ${namespace}/${parent} uses it`);
    },
  };
}
