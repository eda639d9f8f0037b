import type { Config, ConfigEntry, ServicePart } from '@trireme/adapter-installation';
import type { AgentOptions } from '@trireme/agent';
import type { ServerOptions } from '@trireme/server';

export interface SetupRequest {
  /** The user's arguments, for messages. */
  readonly line: string;
  /** Takes over data that another release has used, without an upgrade. */
  readonly allowsOtherRelease?: boolean | undefined;
  /** `adopt` calls, and prints the next steps itself. */
  readonly isAdoption?: boolean;
  /** The flags of the command line, without the token. */
  readonly given: readonly ConfigEntry[];
  /** `given` includes a file of `--config`, which may be the same for servers and nodes. */
  readonly isFromFile: boolean;
  readonly token: string | undefined;
  /** Whether to add rules for the cluster's ports to ufw or firewalld. */
  readonly opensPorts: boolean;
  /** How long to wait for the member, and again for the node. */
  readonly timeoutMs: number;
}

export interface PartOptions {
  readonly server: ServerOptions;
  readonly agent: AgentOptions;
}

/** The command line's knowledge of the flags of `server` and `agent`. Its methods throw for unknown flags and wrong values. */
export interface FlagReader {
  /** The options that the part would have with this file and no flags. */
  optionsOf<Part extends ServicePart>(part: Part, config: Config): PartOptions[Part];
  /** The part's flags as entries of its section. `directory`: the one that relative paths start from. */
  entriesOf(part: ServicePart, flags: readonly string[], directory: string): readonly ConfigEntry[];
}

export interface UninstallOptions {
  /** Delete the data without asking. */
  readonly yes?: boolean;
  readonly keepData?: boolean;
  readonly dataDir?: string;
}
