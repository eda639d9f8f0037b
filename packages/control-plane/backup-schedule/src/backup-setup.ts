import { type BackupSetup, type ClusterRepository, type Passphrase, sha256Hex } from '@trireme/membership';

/** The passphrase is for people. Machines use the password, so nodes save volumes without being able to decrypt a backup of the cluster. */
export interface BackupKeys {
  readonly passphrase: Passphrase;
  readonly password: string;
}

/** What the flags of one server say, with the contents of their files. */
export interface BackupFlags {
  readonly repository?: Pick<ClusterRepository, 'url' | 'credentials'> | undefined;
  readonly passphrase?: Passphrase | undefined;
}

/** The values of a server's flags, with secrets as hashes. A later start compares them, to find the flags that a person has changed. */
export interface FlagMarks {
  readonly url?: string | undefined;
  readonly credentials?: string | undefined;
  readonly passphrase?: string | undefined;
}

export interface FlagFacts {
  readonly flags: BackupFlags;
  /** The flags that this server last gave to the cluster. Absent before the first time. */
  readonly before: FlagMarks | undefined;
  readonly member: string;
  /** This server has founded the cluster, and has never saved a backup. So no repository can have existed. */
  readonly isFirstStart: boolean;
  readonly derived: BackupKeys;
  readonly nowMs: number;
}

export function keysOf(setup: BackupSetup, derived: BackupKeys): BackupKeys {
  return { passphrase: setup.passphrase ?? derived.passphrase, password: setup.password ?? derived.password };
}

export function marksOf({ repository, passphrase }: BackupFlags): FlagMarks {
  return {
    url: repository?.url,
    credentials: repository && sha256Hex(JSON.stringify(repository.credentials)),
    passphrase: passphrase && sha256Hex(passphrase.text),
  };
}

/** A flag acts if the cluster has no value yet, or if a person has changed the flag. Returns `setup` itself if nothing changes. */
export function withFlags(setup: BackupSetup, facts: FlagFacts): BackupSetup {
  const { flags, before, derived } = facts;
  const now = marksOf(flags);
  const isChanged = (name: keyof FlagMarks): boolean => before !== undefined && before[name] !== now[name];
  const { repository, passphrase } = flags;
  let next = setup;
  if (repository && repository.url === setup.repository?.url) {
    if (isChanged('credentials')) next = { ...setup, repository: { ...setup.repository, ...repository } };
  } else if (repository) {
    const isFormer = setup.formerUrls?.includes(repository.url) === true;
    const isNew = !isFormer && (isChanged('url') || (facts.isFirstStart && !setup.writer));
    if (isChanged('url') || (!setup.repository && !isFormer))
      next = withRepository(setup, { ...repository, sinceMs: facts.nowMs, createOn: isNew ? facts.member : undefined });
  }
  // A restore puts an old file back, whose passphrase may have been stolen.
  const isUnused = passphrase && !passphrasesOf(setup, derived).includes(passphrase.text);
  return isUnused && (!setup.passphrase || isChanged('passphrase')) ? withPassphrase(next, passphrase, derived) : next;
}

/** The flags of a server that name what the cluster does not use, and has never used. */
export function differingFlags(setup: BackupSetup, flags: BackupFlags, derived: BackupKeys): readonly string[] {
  const { repository, passphrase } = flags;
  const urls = [setup.repository?.url, ...(setup.formerUrls ?? [])];
  return [
    ...(repository && !urls.includes(repository.url) ? [`--backup-repository ${repository.url}`] : []),
    ...(passphrase && !passphrasesOf(setup, derived).includes(passphrase.text) ? ['--backup-passphrase-file'] : []),
  ];
}

export function withRepository(setup: BackupSetup, repository: ClusterRepository | undefined): BackupSetup {
  const urls = new Set([...(setup.formerUrls ?? []), ...(setup.repository ? [setup.repository.url] : [])]);
  return { ...setup, repository, formerUrls: [...urls].filter((url) => url !== repository?.url) };
}

export function withPassphrase(setup: BackupSetup, passphrase: Passphrase, derived: BackupKeys): BackupSetup {
  return { ...setup, passphrase, formerPassphrases: passphrasesOf(setup, derived) };
}

/** All that the cluster has used, the present one last. */
export function passphrasesOf(setup: BackupSetup, derived: BackupKeys): readonly string[] {
  return [...(setup.formerPassphrases ?? []), keysOf(setup, derived).passphrase.text];
}

/** Whether the store was restored, and may be a test beside the cluster that owns the repository. */
export function isReadOnly({ writer }: BackupSetup, storeId: string): boolean {
  return writer !== undefined && writer.storeId !== storeId;
}

/** Stands for a store whose id is not known, as that of a backup of 0.3. */
export const otherWriter = { storeId: 'other', era: 0 } as const;

/** 32 characters, without those that look like others. */
const alphabet = '0123456789abcdefghjkmnpqrstvwxyz';
export const passphraseBytes = 30;

/** 150 bits of `passphraseBytes` random bytes, in a form that a person can type. */
export function passphraseFrom(bytes: Uint8Array): Passphrase {
  const characters = [...bytes].map((byte) => alphabet[byte % 32]).join('');
  return { text: characters.replaceAll(/(.{5})(?=.)/g, '$1-'), isGenerated: true };
}
