import { exponentialBuckets, type Metrics } from '@trireme/base/metrics';
import type { Clock, ContainerRuntime } from '@trireme/ports';

/** Upstream's names of the operations, by method. `stream` and `events` are not calls that end with an answer. */
const operations = {
  version: 'version',
  status: 'status',
  runPodSandbox: 'run_podsandbox',
  stopPodSandbox: 'stop_podsandbox',
  removePodSandbox: 'remove_podsandbox',
  podSandboxStatus: 'podsandbox_status',
  listPodSandboxes: 'list_podsandbox',
  createContainer: 'create_container',
  startContainer: 'start_container',
  stopContainer: 'stop_container',
  removeContainer: 'remove_container',
  listContainers: 'list_containers',
  containerStatus: 'container_status',
  updateContainerResources: 'update_container',
  reopenContainerLog: 'reopen_container_log',
  execSync: 'exec_sync',
  containerStats: 'list_container_stats',
  pullImage: 'pull_image',
  imageStatus: 'image_status',
  listImages: 'list_images',
  removeImage: 'remove_image',
  imageFsInfo: 'image_fs_info',
} as const satisfies Readonly<Partial<Record<keyof ContainerRuntime, string>>>;

/** The same runtime, with the number, errors and durations of its calls as metrics. */
export function measuredRuntime(runtime: ContainerRuntime, metrics: Metrics, time: Clock): ContainerRuntime {
  const labels = ['operation_type'];
  const total = metrics.counter(
    'kubelet_runtime_operations_total',
    'Cumulative number of runtime operations by operation type.',
    labels,
  );
  const errors = metrics.counter(
    'kubelet_runtime_operations_errors_total',
    'Cumulative number of runtime operation errors by operation type.',
    labels,
  );
  const durations = metrics.histogram(
    'kubelet_runtime_operations_duration_seconds',
    'Duration in seconds of runtime operations. Broken down by operation type.',
    { buckets: exponentialBuckets(0.005, 2.5, 14), labels },
  );

  const measure = (operation: string, call: Call): Call => {
    // The series appear with the first call.
    let count: ReturnType<typeof total.of> | undefined;
    let duration: ReturnType<typeof durations.of> | undefined;
    return async function measured(...args) {
      const startedMs = time.monotonic();
      count ??= total.of(operation);
      count.add(1);
      try {
        return await call.apply(runtime, args);
      } catch (error) {
        errors.of(operation).add(1);
        throw error;
      } finally {
        duration ??= durations.of(operation);
        duration.observe((time.monotonic() - startedMs) / 1000);
      }
    };
  };
  const calls = Object.entries(operations).map(([method, operation]) => [
    method,
    measure(operation, runtime[method as keyof typeof operations] as Call),
  ]);
  // Each entry has the parameters and the result of the method that it replaces.
  const measured = Object.fromEntries(calls) as Pick<ContainerRuntime, keyof typeof operations>;
  const { features, events, tunnel } = runtime;
  return {
    ...measured,
    stream: (request, upgrade) => runtime.stream(request, upgrade),
    ...(tunnel ? { tunnel: (target, upgrade) => tunnel.call(runtime, target, upgrade) } : {}),
    ...(features ? { features: () => features.call(runtime) } : {}),
    ...(events ? { events: (signal) => events.call(runtime, signal) } : {}),
  };
}

type Call = (...args: unknown[]) => Promise<unknown>;
