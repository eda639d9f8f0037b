import { getOwn } from '@trireme/base';
import type { ApiObject } from '@trireme/schema';
import type * as stable from '@trireme/schema/types/resource/v1';
import type * as beta from '@trireme/schema/types/resource/v1beta1';
import type { VersionConversion } from './in-version.ts';

/** In v1beta1 the fields of `exactly` are in the request itself, and those of a device are in `basic`. */
export const resourceV1beta1: VersionConversion = {
  toStable: (object) => changeRequests(changeDevices(object, toStableDevice), toStableRequest),
  fromStable: (object) => changeRequests(changeDevices(object, fromStableDevice), fromStableRequest),
};

function toStableRequest({ name, firstAvailable, ...rest }: beta.DeviceRequest): stable.DeviceRequest {
  const exactly = { ...rest, deviceClassName: rest.deviceClassName ?? '' };
  const isExact = Object.values(exactly).some((value) => value !== undefined && value !== '');
  return { name, ...(firstAvailable && { firstAvailable }), ...(isExact && { exactly }) };
}

function fromStableRequest({ name, firstAvailable, exactly }: stable.DeviceRequest): beta.DeviceRequest {
  return { name, ...exactly, ...(firstAvailable && { firstAvailable }) };
}

const toStableDevice = ({ name, basic }: beta.Device): stable.Device => ({ name, ...basic });
const fromStableDevice = ({ name, ...basic }: stable.Device): beta.Device => ({ name, basic });

type Fields = Readonly<Record<string, unknown>>;

/** Changes the items of a list deep in an object. Objects of other kinds do not have the list and stay as they are. */
function changeItems<In, Out>(
  value: Fields,
  [name = '', ...rest]: readonly string[],
  change: (item: In) => Out,
): Fields {
  const inner = value[name];
  if (inner === undefined || inner === null) return value;
  const changed = rest.length > 0 ? changeItems(inner as Fields, rest, change) : (inner as readonly In[]).map(change);
  return { ...value, [name]: changed };
}

function changeDevices<In, Out>(object: ApiObject, change: (device: In) => Out): ApiObject {
  if (object.kind !== 'ResourceSlice') return object;
  return changeItems(object as unknown as Fields, ['spec', 'devices'], change) as unknown as ApiObject;
}

function changeRequests<In, Out>(object: ApiObject, change: (request: In) => Out): ApiObject {
  const path = getOwn({ ResourceClaim: ['spec'], ResourceClaimTemplate: ['spec', 'spec'] }, object.kind ?? '');
  if (!path) return object;
  const list = [...path, 'devices', 'requests'];
  return changeItems(object as unknown as Fields, list, change) as unknown as ApiObject;
}
