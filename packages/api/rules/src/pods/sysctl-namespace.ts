/**
 * The field of a pod that shares the kernel namespace of this sysctl with the host. Undefined for a sysctl outside of these
 * namespaces. The name may have dots or slashes as separators.
 */
export function hostSharingOf(sysctl: string): 'hostNetwork' | 'hostIPC' | undefined {
  if (/^net[./]/.test(sysctl)) return 'hostNetwork';
  return /^(kernel[./](sem$|shm|msg)|fs[./]mqueue[./])/.test(sysctl) ? 'hostIPC' : undefined;
}
