/**
 * Calls device plugins, and serves their registration and the PodResources API.
 *
 * @example
 * import { createDevicePlugins } from '@trireme/adapter-devices';
 *
 * const plugin = createDevicePlugins().connect('/var/lib/kubelet/device-plugins/gpu.sock');
 * for await (const devices of plugin.watchDevices(signal)) console.log(devices.map(({ id }) => id));
 * plugin.close();
 */
export { createDevicePlugins } from './device-plugins.ts';
