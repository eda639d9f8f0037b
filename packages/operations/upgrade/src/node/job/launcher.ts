import type { Release } from '@trireme/adapter-installation';

/** The program that starts a server or an agent again and again: systemd, or the keeper of `up`. `Launch` is JSON. */
export interface Launcher<Launch> {
  /** The directory that has `opt/trireme`. */
  readonly root: string;
  /** How to start the part as it runs now, the entry of that program, and how to start it with `release`. Throws if it cannot. */
  describe(release: Release): Promise<{ readonly back: Launch; readonly entry: string; readonly forth: Launch }>;
  /** The Node.js for a release that comes without one. */
  nodeJsFile(): string;
  /** The programs that the machine's parts start, whose releases must stay. */
  programs(): readonly string[];
  /** Resolves when the process has ended, and is not started again. */
  stop(): Promise<void>;
  start(launch: Launch): Promise<void>;
  /** How often the process has ended since `start`. */
  crashes(): number;
  lastLogLines(): readonly string[];
}
