import { once } from 'node:events';
import { connect } from 'node:net';
import { isInRanges } from '@trireme/adapter-system';
import { createApiClient } from '@trireme/client';
import type { HttpTransport, Time } from '@trireme/ports';
import { type LoopbackAddress, loopbackAddresses, registriesIn } from '@trireme/registries';
import { registriesSecret } from '@trireme/rules/nodes';
import { secrets } from '@trireme/schema/resources';
import type { RegistryDialer } from './registry-dialer.ts';

/**
 * Also connects to the ports of this machine's loopback that the cluster's settings for registries name. Only an administrator can
 * change those, while anybody with a pod chooses the name of an image.
 */
export function withLoopbackRegistries(
  dial: RegistryDialer,
  named: () => Promise<readonly LoopbackAddress[]>,
): RegistryDialer {
  return async (host, port) => {
    const isLoopback =
      host === 'localhost' || (/^[\d.]+$|:/.test(host) && isInRanges(host, ['127.0.0.0/8', '::1/128']));
    if (!isLoopback || !(await named()).some((each) => each.host === host && each.port === port))
      return dial(host, port);
    const socket = connect({ host, port });
    await once(socket, 'connect');
    return socket;
  };
}

/** Reads the settings each time, so that a removed registry is closed at once. */
export async function readLoopbackRegistries(
  time: Time,
  transport: HttpTransport,
): Promise<readonly LoopbackAddress[]> {
  try {
    const secret = await createApiClient(transport, { time }).resource(secrets).get(registriesSecret);
    return loopbackAddresses(registriesIn(secret).registries);
  } catch (cause) {
    // The cause can quote a password.
    throw new Error("the cluster's settings for registries cannot be read. See: trireme registries show", { cause });
  } finally {
    await transport.close?.();
  }
}
