import { fieldErrorMessage, fieldErrors, statusErrors } from '@trireme/api-machinery';
import type { ApiObject } from '@trireme/schema';
import { pods } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { AdmissionPlugin, AdmissionRequest } from '../admission.ts';
import { writesOf } from '../admission.ts';

const writesPod = writesOf(pods, 'CREATE', 'UPDATE');
const containerLists = ['initContainers', 'containers'] as const;

/** Makes pods pull their images, so that a pod cannot use an image that only others may pull. Off by default. */
export const alwaysPullImages: AdmissionPlugin = {
  name: 'AlwaysPullImages',
  handles: (request) => writesPod(request) && hasNewImage(request),
  async mutate({ object }) {
    const pod = object as Pod;
    const pulled = <T>(container: T): T => ({ ...container, imagePullPolicy: 'Always' });
    const initContainers = pod.spec.initContainers?.map(pulled);
    const containers = pod.spec.containers.map(pulled);
    const volumes = pod.spec.volumes?.map((volume) =>
      volume.image ? { ...volume, image: { ...volume.image, pullPolicy: 'Always' } } : volume,
    );
    const spec = { ...pod.spec, containers, ...(initContainers && { initContainers }), ...(volumes && { volumes }) };
    return { ...pod, spec } as ApiObject;
  },
  // A later webhook may add a container or change a policy.
  async validate({ name, object }) {
    const { spec } = object as Pod;
    const policies = [
      ...containerLists.flatMap((list) =>
        (spec[list] ?? []).map((each, i) => [`spec.${list}[${i}].imagePullPolicy`, each.imagePullPolicy] as const),
      ),
      ...(spec.volumes ?? []).flatMap(({ image }, i) =>
        image ? [[`spec.volumes[${i}].image.pullPolicy`, image.pullPolicy] as const] : [],
      ),
    ];
    const [field, policy] = policies.find(([, each]) => each !== 'Always') ?? [];
    if (!field) return;
    throw statusErrors.forbidden(pods, name, fieldErrorMessage(fieldErrors.notSupported(field, policy, ['Always'])));
  },
};

function hasNewImage({ object, old }: AdmissionRequest): boolean {
  if (!old) return true;
  const before = imagesOf(old as Pod);
  return imagesOf(object as Pod).some((image) => !before.includes(image));
}

function imagesOf({ spec }: Pod): readonly (string | undefined)[] {
  return containerLists.flatMap((list) => spec[list] ?? []).map(({ image }) => image);
}
