export interface DeviceName {
  readonly driver: string;
  readonly pool: string;
  readonly device: string;
}

/** 'driver/pool/device'. Only the name of the pool can have slashes, so it is unique. */
export function deviceIdOf({ driver, pool, device }: DeviceName): string {
  return `${driver}/${pool}/${device}`;
}
