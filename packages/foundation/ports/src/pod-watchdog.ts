/** Kills pods at a deadline. It needs neither the kubelet nor the container runtime, which may both have failed by then. */
export interface PodWatchdog {
  /**
   * Replaces the pods and the deadline of all earlier calls, also those of an earlier kubelet. `deadlineMs` is a time of the
   * caller's monotonic clock. Sandboxes are killed too, so a container whose start is in progress cannot run afterwards.
   * `extendedMs` has later deadlines for some of the pods.
   */
  arm(podUids: readonly string[], deadlineMs: number, extendedMs?: ReadonlyMap<string, number>): Promise<void>;
}
