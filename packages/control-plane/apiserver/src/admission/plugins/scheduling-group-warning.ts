import { fieldPath } from '@trireme/api-machinery';
import { noEffectWarning } from '@trireme/kinds';
import { podgroups, pods } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { ApiCatalogue } from '../../catalogue/api-catalogue.ts';
import type { AdmissionPlugin } from '../admission.ts';
import { writesOf } from '../admission.ts';

/** Warns of a pod in a group, if the server has no groups. */
export function schedulingGroupWarning(catalogue: ApiCatalogue): AdmissionPlugin {
  const isNewPod = writesOf(pods, 'CREATE');
  return {
    name: 'SchedulingGroupWarning',
    handles: (request) => isNewPod(request) && (request.object as Pod | undefined)?.spec.schedulingGroup !== undefined,
    async validate({ warnings }) {
      if (catalogue.find(podgroups)) return;
      warnings.push(noEffectWarning(fieldPath('spec', 'schedulingGroup'), 'gang scheduling is not switched on'));
    },
  };
}
