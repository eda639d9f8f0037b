/** What cli.ts has prepared for the process that runs the guests. All texts but `scenario` are paths. */
export interface RunPlan {
  readonly scenario: string;
  /** After a failure, the guests run until the command is interrupted. */
  readonly keep: boolean;
  /** The results of `buildKernel` and `buildSystemDisk`. */
  readonly kernel: string;
  readonly system: string;
  /** For the disks. It is removed after the run, with `memory`, `nas` and `sshConfig`. */
  readonly scratch: string;
  /** Where to mount the tmpfs for the guests' memory. */
  readonly memory: string;
  /** /mnt/nas of all guests. */
  readonly nas: string;
  readonly sshConfig: string;
  /** For the journals and the commands. It stays after a failure. */
  readonly logs: string;
}
