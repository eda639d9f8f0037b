import { messageOf } from '@trireme/base';
import { type ApiClient, createLeaderElector } from '@trireme/client';
import { type CancelSignal, sleep, type VirtualAddresses, type World } from '@trireme/ports';

export interface VirtualAddressDeps extends World {
  /** Reaches this very member, so that only a member that can serve renews the lease. */
  readonly client: ApiClient;
  readonly addresses: VirtualAddresses;
}

/** The times of kube-vip. Another member takes the address within five seconds after the last renewal. */
const lease = { leaseDurationMs: 5000, renewDeadlineMs: 3000, retryPeriodMs: 1000 };
const extendMs = 2000;
/** Lets the other members try after this one could not take the address. */
const yieldMs = 10_000;

/** Keeps the cluster's virtual address on this machine while it holds the lease. Resolves after `signal` aborts. */
export async function keepVirtualAddress(
  deps: VirtualAddressDeps,
  { address, identity }: { readonly address: string; readonly identity: string },
  signal: AbortSignal,
): Promise<void> {
  const { time, logger, addresses } = deps;
  const hold = async (lost: CancelSignal): Promise<void> => {
    logger.log('info', 'taking the virtual address', { address });
    while (!lost.aborted) {
      const isConnected = await addresses.hold(address, lease.leaseDurationMs / 1000);
      if (!isConnected) throw new Error('this machine is not in its network');
      await sleep(time, extendMs, lost);
    }
  };
  while (!signal.aborted) {
    const failed = new AbortController();
    const lead = async (lost: CancelSignal): Promise<void> => {
      try {
        await hold(lost);
      } catch (error) {
        logger.log('warn', 'could not take the virtual address', { address, error: messageOf(error) });
        failed.abort();
      }
      await addresses.release(address).catch((error: unknown) => {
        logger.log('warn', 'could not remove the virtual address', { address, error: messageOf(error) });
      });
    };
    const place = { name: 'trireme-virtual-address', namespace: 'kube-system' };
    const elector = createLeaderElector(deps, { ...place, identity, ...lease, lead });
    await elector.run(AbortSignal.any([signal, failed.signal]));
    await sleep(time, yieldMs, signal);
  }
}
