import { dnsLabelErrors, dnsSubdomainErrors, type FieldPath, fieldErrors } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import type {
  AzureDiskVolumeSource,
  CSIVolumeSource,
  FCVolumeSource,
  FlexVolumeSource,
  FlockerVolumeSource,
  ISCSIVolumeSource,
  QuobyteVolumeSource,
  StorageOSVolumeSource,
} from '@trireme/schema/types/core/v1';
import {
  type Findings,
  mustBeBetween,
  mustBeOneOfIfSet,
  mustBeSet,
  mustBeSetAndFit,
  mustFit,
  mustFitIfSet,
  rangeMessage,
} from '../field-rules.ts';

const longestDriverName = 63;

/** The value must be the name of a CSI or device driver. */
export function* mustBeDriverName(path: FieldPath, driver: string | undefined): Findings {
  if (!driver) {
    yield fieldErrors.required(path);
    return;
  }
  if (driver.length > longestDriverName) yield fieldErrors.tooLong(path, longestDriverName);
  for (const message of dnsSubdomainErrors(driver.toLowerCase())) yield fieldErrors.invalid(path, driver, message);
}

export function* validateCsi({ driver, nodePublishSecretRef: secret }: CSIVolumeSource, path: FieldPath): Findings {
  yield* mustBeDriverName(path.child('driver'), driver);
  if (!secret) return;
  if (secret.name) yield* mustFit(dnsSubdomainErrors, path.child('name'), secret.name);
  else yield fieldErrors.required(path.child('nodePublishSecretRef', 'name'));
}

const iscsiForms: Readonly<Record<string, RegExp>> = {
  iqn: /iqn\.\d{4}-\d{2}\.[a-zA-Z0-9.-]+:[^,;*&$|\s]+$/,
  eui: /^eui.[a-zA-Z0-9]{16}$/,
  naa: /^naa.[a-zA-Z0-9]{32}$/,
};

function* mustBeIscsiName(path: FieldPath, name: string, prefixMessage: string): Findings {
  const form = getOwn(iscsiForms, name.slice(0, 3));
  if (!form) yield fieldErrors.invalid(path, name, prefixMessage);
  else if (!form.test(name)) yield fieldErrors.invalid(path, name, 'must be valid format');
}

export function* validateIscsi(
  source: ISCSIVolumeSource,
  path: FieldPath,
  prefixMessage = 'must be valid format starting with iqn, eui, or naa',
): Findings {
  yield* mustBeSet(path.child('targetPortal'), source.targetPortal);
  if (source.iqn) yield* mustBeIscsiName(path.child('iqn'), source.iqn, prefixMessage);
  else yield fieldErrors.required(path.child('iqn'));
  yield* mustBeBetween(path.child('lun'), source.lun, 0, 255);
  if ((source.chapAuthDiscovery || source.chapAuthSession) && !source.secretRef) {
    yield fieldErrors.required(path.child('secretRef'));
  }
  if (source.initiatorName !== undefined) {
    yield* mustBeIscsiName(path.child('initiatorname'), source.initiatorName, prefixMessage);
  }
}

/** With an initiator of its own, a volume gets an interface that is named after the volume and the portal. */
export function* mustFitIscsiInterface(
  source: ISCSIVolumeSource,
  volumeName: string,
  path: FieldPath,
  shown: string,
): Findings {
  if (source.initiatorName === undefined || `${volumeName}:${source.targetPortal}`.length <= 64) return;
  const message =
    'Total length of <volume name>:<iscsi.targetPortal> must be under 64 characters if iscsi.initiatorName is specified.';
  yield fieldErrors.invalid(path, shown, message);
}

export function* validateFibreChannel({ targetWWNs = [], wwids = [], lun }: FCVolumeSource, path: FieldPath): Findings {
  const namesPath = path.child('targetWWNs');
  if (targetWWNs.length === 0 && wwids.length === 0) {
    yield fieldErrors.required(namesPath, 'must specify either targetWWNs or wwids, but not both');
  }
  if (targetWWNs.length === 0) return;
  if (wwids.length > 0) {
    yield fieldErrors.invalid(namesPath, targetWWNs, 'targetWWNs and wwids can not be specified simultaneously');
  }
  const lunPath = path.child('lun');
  if (lun === undefined) yield fieldErrors.required(lunPath, 'lun is required if targetWWNs is specified');
  else yield* mustBeBetween(lunPath, lun, 0, 255);
}

/**
 * Checks the partition of a cloud disk. 0 is valid and means the whole disk, although upstream's message starts at 1.
 */
export function* validatePartition(partition: number | undefined, path: FieldPath): Findings {
  if (partition !== undefined && (partition < 0 || partition > 255)) {
    yield fieldErrors.invalid(path, partition, rangeMessage(1, 255));
  }
}

const managedUri = '/subscriptions/{sub-id}/resourcegroups/{group-name}/providers/microsoft.compute/disks/{disk-id}';
const blobUri = 'https://{account-name}.blob.core.windows.net/{container-name}/{disk-name}.vhd';

export function* validateAzureDisk(source: AzureDiskVolumeSource, path: FieldPath): Findings {
  const { diskName, diskURI, cachingMode, kind } = source;
  yield* mustBeSet(path.child('diskName'), diskName);
  yield* mustBeSet(path.child('diskURI'), diskURI);
  yield* mustBeOneOfIfSet(path.child('cachingMode'), cachingMode, ['None', 'ReadOnly', 'ReadWrite']);
  yield* mustBeOneOfIfSet(path.child('kind'), kind, ['Dedicated', 'Managed', 'Shared']);
  if (kind === undefined) return;
  const [prefix, form] = kind === 'Managed' ? ['/subscriptions/', managedUri] : ['https://', blobUri];
  if (!diskURI?.startsWith(prefix)) yield fieldErrors.notSupported(path.child('diskURI'), diskURI ?? '', [form]);
}

export function* validateQuobyte({ registry, tenant, volume }: QuobyteVolumeSource, path: FieldPath): Findings {
  const message = 'must be a host:port pair or multiple pairs separated by commas';
  if (!registry) yield fieldErrors.required(path.child('registry'), message);
  else if ((tenant?.length ?? 0) > 64) {
    yield fieldErrors.required(path.child('tenant'), 'must be a UUID and may not exceed a length of 64 characters');
  } else {
    const wrong = registry.split(',').filter((pair) => !/^([^:[\]]*|\[[^[\]]*\]):[^:[\]]*$/.test(pair));
    for (const _ of wrong) yield fieldErrors.invalid(path.child('registry'), registry, message);
  }
  yield* mustBeSet(path.child('volume'), volume);
}

export function* validateFlocker({ datasetName, datasetUUID }: FlockerVolumeSource, path: FieldPath): Findings {
  if (!datasetName && !datasetUUID) {
    yield fieldErrors.required(path, 'one of datasetName and datasetUUID is required');
  } else if (datasetName && datasetUUID) {
    yield fieldErrors.invalid(path, 'resource', 'datasetName and datasetUUID can not be specified simultaneously');
  }
  if (datasetName?.includes('/')) {
    yield fieldErrors.invalid(path.child('datasetName'), datasetName, "must not contain '/'");
  }
}

export function* validateFlex({ driver, options = {} }: FlexVolumeSource, path: FieldPath): Findings {
  yield* mustBeSet(path.child('driver'), driver);
  for (const name of Object.keys(options)) {
    const domain = `.${name.split('/')[0]?.toLowerCase()}`;
    if (!domain.endsWith('.kubernetes.io') && !domain.endsWith('.k8s.io')) continue;
    const message = 'kubernetes.io and k8s.io namespaces are reserved';
    yield fieldErrors.invalid(path.child('options').key(name), name, message);
  }
}

export function* validateStorageOs(source: StorageOSVolumeSource, path: FieldPath): Findings {
  yield* mustBeSetAndFit(dnsLabelErrors, path.child('volumeName'), source.volumeName);
  yield* mustFitIfSet(dnsLabelErrors, path.child('volumeNamespace'), source.volumeNamespace);
  if (source.secretRef) yield* mustBeSet(path.child('secretRef', 'name'), source.secretRef.name);
}
