export interface Passphrase {
  readonly text: string;
  /** A generated passphrase cannot be guessed, so it needs no costly key derivation. */
  readonly isGenerated: boolean;
}

export interface ClusterRepository {
  readonly url: string;
  readonly credentials: Readonly<Record<string, string>>;
  /** Since when this cluster uses it. */
  readonly sinceMs: number;
  /** restic's id. Absent until a server has opened the repository. */
  readonly id?: string | undefined;
  /** The member that a person gave a new URL as a flag. Only that member may create the repository, and only while there is no id. */
  readonly createOn?: string | undefined;
}

/**
 * Where the cluster's backups go, and their keys. It is part of the cluster's secrets, so a server has it from its join on, also without
 * a majority. Members of 0.3 pass it on unread.
 */
export interface BackupSetup {
  readonly repository?: ClusterRepository | undefined;
  /** Flags that still name one of these change nothing. */
  readonly formerUrls?: readonly string[] | undefined;
  /** The store that may write to the repository. A restored store has another id. */
  readonly writer?: { readonly storeId: string; readonly era: number } | undefined;
  /** Absent: derived from `sealingKey`, like `password`. */
  readonly passphrase?: Passphrase | undefined;
  /** The key of servers and nodes for the repository. */
  readonly password?: string | undefined;
  /** They open older backups. The oldest first. */
  readonly formerPassphrases?: readonly string[] | undefined;
  /** During a rotation: the passwords that must still be removed from the repository. */
  readonly retiring?: readonly string[] | undefined;
}
