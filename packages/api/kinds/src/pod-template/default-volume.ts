import { defaultPullPolicy } from '@trireme/rules/pods';
import type { DownwardAPIVolumeFile, Volume, VolumeProjection } from '@trireme/schema/types/core/v1';
import { defaultClaimSpec } from '../core/persistent-volume-claim/defaults.ts';
import { chain, each, fill, over } from '../fill.ts';
import { canonicalAmount } from '../quantity-rules.ts';
import { defaultDisk } from './default-disk.ts';

const defaultMode = 0o644;

const defaultDownwardFile = (file: DownwardAPIVolumeFile): DownwardAPIVolumeFile =>
  over(file, 'fieldRef', (ref) => fill(ref, { apiVersion: 'v1' }));

const defaultProjection = chain<VolumeProjection>(
  (p) => over(p, 'downwardAPI', (source) => over(source, 'items', each(defaultDownwardFile))),
  (p) => over(p, 'serviceAccountToken', (token) => fill(token, { expirationSeconds: 3600 })),
);

/** A volume without a source becomes an emptyDir. */
function defaultSource(volume: Volume): Volume {
  const hasSource = Object.entries(volume).some(([key, value]) => key !== 'name' && value !== undefined);
  return hasSource ? volume : { ...volume, emptyDir: {} };
}

export const defaultVolume: (volume: Volume) => Volume = chain<Volume>(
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
