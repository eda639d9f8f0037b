import { statusErrors } from '@trireme/api-machinery';
import { pods } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { AdmissionPlugin } from '../admission.ts';
import { writesOf } from '../admission.ts';

const allowedKey = 'kubernetes.io/hostname';

/** Refuses pods that keep others off more than one node, such as a whole zone. Off by default. */
export const limitPodHardAntiAffinityTopology: AdmissionPlugin = {
  name: 'LimitPodHardAntiAffinityTopology',
  handles: writesOf(pods, 'CREATE', 'UPDATE'),
  async validate({ name, object }) {
    const terms = (object as Pod).spec.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
    const wide = terms.find(({ topologyKey }) => topologyKey !== allowedKey);
    if (!wide) return;
    const rule = `has TopologyKey ${wide.topologyKey} but only key ${allowedKey} is allowed`;
    throw statusErrors.forbidden(pods, name, `affinity.PodAntiAffinity.RequiredDuringScheduling ${rule}`);
  },
};
