import { defaultPullPolicy } from '@trireme/rules/pods';
import type {
  DownwardAPIVolumeFile,
  EphemeralContainer,
  PodSpec,
  PodTemplateSpec,
  Volume,
  VolumeProjection,
} from '@trireme/schema/types/core/v1';
import { defaultClaimSpec } from '../core/persistent-volume-claim/defaults.ts';
import { chain, each, fill, over } from '../fill.ts';
import { canonicalAmount, canonicalAmounts } from '../quantity-rules.ts';
import { canonicalResources, defaultContainer } from './default-container.ts';
import { defaultDisk } from './default-disk.ts';

const defaultMode = 0o644;

const defaultDownwardFile = (file: DownwardAPIVolumeFile): DownwardAPIVolumeFile =>
  over(file, 'fieldRef', (ref) => fill(ref, { apiVersion: 'v1' }));

const defaultProjection = chain<VolumeProjection>(
  (p) => over(p, 'downwardAPI', (source) => over(source, 'items', each(defaultDownwardFile))),
  (p) => over(p, 'serviceAccountToken', (token) => fill(token, { expirationSeconds: 3600 })),
);

const defaultVolume: (volume: Volume) => Volume = chain<Volume>(
  defaultSource,
  (v) => over(v, 'emptyDir', (source) => over(source, 'sizeLimit', canonicalAmount)),
  (v) => over(v, 'secret', (source) => fill(source, { defaultMode })),
  (v) => over(v, 'configMap', (source) => fill(source, { defaultMode })),
  (v) => over(v, 'downwardAPI', (source) => over(fill(source, { defaultMode }), 'items', each(defaultDownwardFile))),
  (v) => over(v, 'projected', (source) => over(fill(source, { defaultMode }), 'sources', each(defaultProjection))),
  (v) => over(v, 'image', (source) => fill(source, { pullPolicy: defaultPullPolicy(source.reference ?? '') })),
  defaultDisk,
  (v) =>
    over(v, 'ephemeral', (source) =>
      over(source, 'volumeClaimTemplate', (claim) => over(claim, 'spec', defaultClaimSpec)),
    ),
);

/** `serviceAccount` is the deprecated name of `serviceAccountName`. The API returns both, whichever the client set. */
function syncServiceAccount(spec: PodSpec): PodSpec {
  const name = spec.serviceAccountName || spec.serviceAccount;
  if (!name || (spec.serviceAccountName === name && spec.serviceAccount === name)) return spec;
  return { ...spec, serviceAccountName: name, serviceAccount: name };
}

/** The defaults that pods and pod templates share. */
export const defaultPodSpec: (spec: PodSpec) => PodSpec = chain<PodSpec>(
  (spec) =>
    fill(spec, {
      dnsPolicy: 'ClusterFirst',
      restartPolicy: 'Always',
      schedulerName: 'default-scheduler',
      securityContext: {},
      terminationGracePeriodSeconds: 30,
    }),
  syncServiceAccount,
  (spec) => over(spec, 'resources', canonicalResources),
  (spec) => over(spec, 'overhead', canonicalAmounts),
  (spec) => over(spec, 'volumes', each(defaultVolume)),
  (spec) => over(spec, 'containers', each(defaultContainer)),
  (spec) => over(spec, 'initContainers', each(defaultContainer)),
  (spec) =>
    over(
      spec,
      'ephemeralContainers',
      each((container) => defaultContainer(container) as EphemeralContainer),
    ),
);

/** The defaults of a pod template. A pod has more: see `core/pod/defaults.ts`. */
export const defaultPodTemplate = (template: PodTemplateSpec): PodTemplateSpec =>
  over(template, 'spec', defaultPodSpec);

/** A volume without a source becomes an emptyDir. */
function defaultSource(volume: Volume): Volume {
  const hasSource = Object.entries(volume).some(([key, value]) => key !== 'name' && value !== undefined);
  return hasSource ? volume : { ...volume, emptyDir: {} };
}
