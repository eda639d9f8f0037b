import {
  dnsLabelErrors,
  equalAsType,
  type FieldPath,
  fieldErrors,
  fieldImmutableMessage,
  fieldPath,
  semanticEqual,
} from '@trireme/api-machinery';
import { builtinTypes } from '@trireme/schema';
import type {
  AllocatedDeviceStatus,
  AllocationResult,
  NetworkDeviceData,
  ResourceClaim,
  ResourceClaimStatus,
} from '@trireme/schema/types/resource/v1';
import { validateConditions } from '../../condition-rules.ts';
import { type Findings, mustBeOneOf, mustBeSet, mustFit } from '../../field-rules.ts';
import { interfaceAddressErrors } from '../../ip-rules.ts';
import { validateNodeSelector } from '../../pod-template/validate-affinity.ts';
import { mustBeDriverName } from '../../pod-template/validate-storage-volume.ts';
import { mustBePoolName, mustBeUuid } from '../device-names.ts';
import {
  maxConfigs,
  mustBeJsonObject,
  validateBinding,
  validateConfiguration,
  validateToleration,
} from '../device-rules.ts';
import { validateItems, validateSet } from '../list-rules.ts';
import { maxRequests, mustNameRequest, mustNameRequests, requestNamesOf } from './request-names.ts';

interface DeviceShare {
  readonly driver: string;
  readonly pool: string;
  readonly device: string;
  /** Set for devices that several claims can use. */
  readonly shareID?: string | undefined;
}

const maxConsumers = 256;
const maxConditions = 8;
const maxInterfaceNameBytes = 256;
const maxHardwareAddressBytes = 128;
const maxAddresses = 16;

export function* validateClaimStatus(claim: ResourceClaim, old: ResourceClaim): Findings {
  const [status = {}, oldStatus = {}] = [claim.status, old.status];
  const path = fieldPath('status');
  yield* validateReservations(claim, oldStatus, path.child('reservedFor'));
  const allocated = new Set(status.allocation?.devices?.results?.map(deviceKey));
  const rule = (device: AllocatedDeviceStatus, field: FieldPath): Findings => validateDevice(device, allocated, field);
  yield* validateSet(status.devices, Number.POSITIVE_INFINITY, path.child('devices'), rule, deviceKey);
  const [allocation, before] = [status.allocation, oldStatus.allocation];
  if (!allocation) return;
  if (!before)
    yield* validateAllocation(allocation, requestNamesOf(claim.spec.devices ?? {}), path.child('allocation'));
  else if (!equalAsType(builtinTypes, 'api.resource.v1.AllocationResult', allocation, before)) {
    yield fieldErrors.invalid(path.child('allocation'), allocation, fieldImmutableMessage);
  }
}

function* validateReservations(
  { metadata, status }: ResourceClaim,
  old: ResourceClaimStatus,
  path: FieldPath,
): Findings {
  const consumers = status?.reservedFor ?? [];
  yield* validateSet(
    consumers,
    maxConsumers,
    path,
    function* (consumer, field) {
      for (const name of ['resource', 'name', 'uid'] as const) yield* mustBeSet(field.child(name), consumer[name]);
    },
    ({ uid }) => uid,
  );
  if (consumers.length === 0) return;
  if (!status?.allocation) yield fieldErrors.forbidden(path, 'may not be specified when `allocated` is not set');
  else if (metadata.deletionTimestamp) {
    const before = old.reservedFor ?? [];
    if (consumers.every((consumer) => before.some((other) => semanticEqual(other, consumer)))) return;
    const message = 'new entries may not be added while `deallocationRequested` or `deletionTimestamp` are set';
    yield fieldErrors.forbidden(path, message);
  }
}

function* validateDevice(device: AllocatedDeviceStatus, allocated: ReadonlySet<string>, path: FieldPath): Findings {
  yield* mustBeDriverName(path.child('driver'), device.driver);
  yield* mustBePoolName(path.child('pool'), device.pool);
  yield* mustFit(dnsLabelErrors, path.child('device'), device.device);
  if (device.shareID !== undefined) yield* mustBeUuid(path.child('shareID'), device.shareID);
  if (!allocated.has(deviceKey(device))) {
    yield fieldErrors.invalid(path, deviceKey(device), 'must be an allocated device in the claim');
  }
  const { conditions = [], data, networkData } = device;
  if (conditions.length > maxConditions) {
    yield fieldErrors.tooMany(path.child('conditions'), conditions.length, maxConditions);
  }
  yield* validateConditions(conditions, path.child('conditions'));
  if (data !== undefined) yield* mustBeJsonObject(path.child('data'), data);
  if (networkData) yield* validateNetworkData(networkData, path.child('networkData'));
}

function* validateNetworkData(data: NetworkDeviceData, path: FieldPath): Findings {
  const { interfaceName = '', hardwareAddress = '', ips } = data;
  if (interfaceName.length > maxInterfaceNameBytes) {
    yield fieldErrors.tooLong(path.child('interfaceName'), maxInterfaceNameBytes);
  }
  if (hardwareAddress.length > maxHardwareAddressBytes) {
    yield fieldErrors.tooLong(path.child('hardwareAddress'), maxHardwareAddressBytes);
  }
  const rule = (address: string, field: FieldPath): Findings => mustFit(interfaceAddressErrors, field, address);
  yield* validateSet(ips, maxAddresses, path.child('ips'), rule, (address) => address);
}

function* validateAllocation(
  { devices = {}, nodeSelector }: AllocationResult,
  names: ReadonlySet<string>,
  path: FieldPath,
): Findings {
  const devicesPath = path.child('devices');
  yield* validateItems(devices.results, maxRequests, devicesPath.child('results'), function* (result, field) {
    yield* mustNameRequest(result.request, field.child('request'), names);
    yield* mustBeDriverName(field.child('driver'), result.driver);
    yield* mustBePoolName(field.child('pool'), result.pool);
    yield* mustFit(dnsLabelErrors, field.child('device'), result.device);
    yield* validateBinding(result, field);
    for (const [i, toleration] of (result.tolerations ?? []).entries())
      yield* validateToleration(toleration, field.child('tolerations').index(i));
    if (result.shareID !== undefined) yield* mustBeUuid(field.child('shareID'), result.shareID);
  });
  // The configurations of the claim and of its classes.
  yield* validateItems(devices.config, 2 * maxConfigs, devicesPath.child('config'), function* (config, field) {
    yield* mustBeOneOf(field.child('source'), config.source, ['FromClaim', 'FromClass']);
    yield* mustNameRequests(config.requests, field.child('requests'), names);
    yield* validateConfiguration(config, field);
  });
  if (nodeSelector) yield* validateNodeSelector(nodeSelector, path.child('nodeSelector'));
}

/** Names an allocated device, or a share of one. */
export function deviceKey({ driver, pool, device, shareID }: DeviceShare): string {
  return [driver, pool, device, ...(shareID === undefined ? [] : [shareID])].join('/');
}
