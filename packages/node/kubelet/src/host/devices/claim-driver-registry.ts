import { dnsSubdomainErrors, isStatus } from '@trireme/api-machinery';
import { TaskGroup } from '@trireme/async';
import { messageOf } from '@trireme/base';
import type { ApiClient } from '@trireme/client';
import {
  type ClaimDriver,
  type ClaimDrivers,
  type DeviceHealthReport,
  type Logger,
  sleep,
  type Time,
} from '@trireme/ports';
import { deviceIdOf } from '@trireme/rules/devices';
import { resourceslices } from '@trireme/schema/resources';
import { callApi } from '../call-api.ts';
import type { PluginHandler } from '../plugins/plugin-registry.ts';

/** The DRA drivers of this node, and the health of their devices. */
export interface ClaimDriverRegistry {
  /** For plugins of the type 'DRAPlugin'. */
  readonly handler: PluginHandler;
  /** Throws if the driver is not registered. */
  driver(name: string): ClaimDriver;
  /** By the result of `deviceIdOf`. Undefined without a valid report. */
  healthOf(id: string): Pick<DeviceHealthReport, 'health' | 'message'> | undefined;
  /** Calls the listener after each change of health. */
  subscribe(listener: () => void): void;
  /** Notices drivers that are gone, deletes their slices, and drops old reports. Call it again and again. */
  check(): Promise<void>;
}

export interface ClaimDriverRegistryDeps {
  /** Absent: the node has no drivers, and leaves its slices alone. */
  readonly claimDrivers: ClaimDrivers | undefined;
  readonly client: ApiClient;
  readonly time: Time;
  readonly logger: Logger;
}

interface Instance {
  readonly name: string;
  readonly calls: ClaimDriver;
  isReachable: boolean;
}

interface Report extends DeviceHealthReport {
  readonly source: Instance;
  readonly untilMs: number;
}

/** Upstream's limits. A driver that returns within `graceMs`, as in an update, keeps its slices. */
const graceMs = 30_000;
const reportTimeoutMs = 30_000;
const healthRetryMs = 5000;
const maxMessageLength = 1024;

export function createClaimDriverRegistry(deps: ClaimDriverRegistryDeps, nodeName: string): ClaimDriverRegistry {
  const { claimDrivers, time, logger } = deps;
  /** During an update of its DaemonSet, a driver can have two instances. The newest is last. */
  const instances: Instance[] = [];
  const reports = new Map<string, Report>();
  const listeners: (() => void)[] = [];
  const wipeSlices = createSliceWiper(deps, nodeName);

  const tell = (): void => {
    for (const listener of listeners) listener();
  };
  const dropReports = (isOld: (report: Report) => boolean): void => {
    const old = [...reports].filter(([, report]) => isOld(report));
    for (const [id] of old) reports.delete(id);
    if (old.length > 0) tell();
  };
  const keepReports = (source: Instance, received: readonly DeviceHealthReport[]): void => {
    const changes = received.filter((report) => {
      const id = deviceIdOf({ driver: source.name, pool: report.poolName, device: report.deviceName });
      const [before, message] = [reports.get(id), shortened(report.message)];
      reports.set(id, {
        ...report,
        message,
        source,
        untilMs: time.monotonic() + (report.timeoutMs || reportTimeoutMs),
      });
      return before?.health !== report.health || before.message !== message;
    });
    if (changes.length > 0) tell();
  };
  const followHealth = async (instance: Instance, signal: AbortSignal): Promise<void> => {
    while (instance.calls.watchHealth && !signal.aborted) {
      try {
        for await (const received of instance.calls.watchHealth(signal)) keepReports(instance, received);
      } catch (error) {
        logger.log('debug', 'the health reports of a DRA driver ended', {
          driver: instance.name,
          error: messageOf(error),
        });
      }
      dropReports(({ source }) => source === instance);
      await sleep(time, healthRetryMs, signal);
    }
  };

  return {
    handler: {
      // The name goes into a field selector.
      problem: ({ name }) =>
        dnsSubdomainErrors(name.toLowerCase()).length > 0 ? `invalid name of a DRA driver: "${name}"` : undefined,
      async register({ name, endpoint, supportedVersions }) {
        if (!claimDrivers) throw new Error('this node runs no DRA drivers');
        const instance = { name, calls: claimDrivers.connect(endpoint, supportedVersions), isReachable: true };
        const tasks = new TaskGroup((task, error) =>
          logger.log('error', `${task} failed`, { error: messageOf(error) }),
        );
        instances.push(instance);
        wipeSlices.saw(name);
        tasks.start('follow the health of devices', () => followHealth(instance, tasks.signal));
        logger.log('info', 'DRA driver registered', { driver: name, socket: endpoint });
        return {
          close() {
            if (instances.includes(instance)) instances.splice(instances.indexOf(instance), 1);
            void tasks.stop();
            instance.calls.close();
          },
        };
      },
    },
    driver(name) {
      const own = instances.filter((each) => each.name === name);
      const instance = own.findLast(({ isReachable }) => isReachable) ?? own.at(-1);
      if (!instance) throw new Error(`DRA driver ${name} is not registered`);
      return instance.calls;
    },
    healthOf: (id) => reports.get(id),
    subscribe: (listener) => void listeners.push(listener),
    async check() {
      if (!claimDrivers) return;
      dropReports(({ untilMs }) => untilMs <= time.monotonic());
      await Promise.all(
        instances.map(async (instance) => {
          instance.isReachable = await instance.calls.isReachable();
          if (instance.isReachable) wipeSlices.saw(instance.name);
        }),
      );
      await wipeSlices.run();
    },
  };
}

/** The API limits a message in bytes. */
function shortened(message: string): string {
  const room = /^[\0-\x7f]*$/.test(message) ? maxMessageLength : maxMessageLength / 4;
  return message.length > room ? `${message.slice(0, room - 3).toWellFormed()}...` : message;
}

/** Deletes the slices of this node whose driver is gone, so that the scheduler sends no more pods for them. */
function createSliceWiper({ client, time }: ClaimDriverRegistryDeps, nodeName: string) {
  const seenAtMs = new Map<string, number>();
  /** A driver can have left while no kubelet ran. */
  let firstWipeAtMs: number | undefined = time.monotonic() + graceMs;
  return {
    saw: (driver: string): void => void seenAtMs.set(driver, time.monotonic()),
    async run(): Promise<void> {
      const nowMs = time.monotonic();
      const gone = [...seenAtMs].filter(([, atMs]) => nowMs - atMs >= graceMs);
      const isFirst = firstWipeAtMs !== undefined && nowMs >= firstWipeAtMs;
      const wipe = (...terms: readonly string[]): Promise<void> =>
        callApi(time, 'delete the slices of DRA drivers that are gone', (signal) => {
          const fieldSelector = [`spec.nodeName=${nodeName}`, ...terms].join();
          return client.resource(resourceslices).deleteCollection({ fieldSelector, signal });
        }).catch((error: unknown) => {
          // The server does not serve this group.
          if (!isStatus(error, 'NotFound')) throw error;
        });
      if (isFirst) {
        await wipe(...[...seenAtMs.keys()].map((driver) => `spec.driver!=${driver}`));
        firstWipeAtMs = undefined;
      }
      for (const [driver, atMs] of gone) {
        await wipe(`spec.driver=${driver}`);
        if (seenAtMs.get(driver) === atMs) seenAtMs.delete(driver);
      }
    },
  };
}
