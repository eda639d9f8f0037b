import { resolve } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { defaultConfigFile } from '@trireme/adapter-installation';
import { createRestic, type Snapshot } from '@trireme/adapter-restic';
import { createProgress, formatBytes, formatDuration, formatTable, withCommandName } from '@trireme/adapter-terminal';
import { timeText } from '@trireme/api-machinery';
import {
  type BackupFacts,
  backUpCluster,
  type ClaimName,
  type Download,
  findClaimCopy,
  listBackups,
  listCopies,
  passphraseOfCluster,
  rehearse,
  restoreBackup,
  restoreClaim,
  runBackupJob,
  saveClaim,
  scratchDirectory,
  verifyBackup,
  withDownload,
} from '@trireme/backup';
import { CodedError, hasCode, messageOf } from '@trireme/base';
import { copiesOfClaim } from '@trireme/rules/volumes';
import {
  type BackupFile,
  type BackupJob,
  type Passphrase,
  type RehearsalJob,
  readPassphraseFile,
  readRepository,
} from '@trireme/server';
import { withTransport } from '@trireme/target';
import { askForCopy, sizeText, stateText, volumeText } from './ask-for-copy.ts';
import type { BackupCommandOptions as Options } from './command-options.ts';

export async function save(file: string, options: Options): Promise<void> {
  if (options.passphraseFile !== undefined && resolve(options.passphraseFile) === resolve(file))
    throw new CodedError('bad-flag', `save a backup: ${file} is the file with the passphrase. Give another name`);
  const given = givenPassphrase(options);
  const cluster = options.target();
  const facts = await createProgress().stage('save and verify', () => backUpCluster(cluster, file, given));
  print(`Saved ${describe(facts)} in ${file} (${formatBytes(facts.sizeBytes)}).`, ...keyServiceNotes(facts));
  if (!given) print('It opens with the passphrase of the cluster. Keep that elsewhere: ./trireme backup passphrase');
}

export async function verify(name: string, options: Options): Promise<void> {
  const passphrase = await requirePassphrase(options);
  const facts = await withFile(name, options, passphrase, (found) =>
    verifyBackup({ file: name, passphrase, ...found, scratchDirectory: scratchDirectory() }),
  );
  const files = facts.files.length > 0 ? [`Files of the settings: ${facts.files.join(', ')}`] : [];
  print(`${name} is whole. It holds ${describe(facts)}.`, ...files, ...keyServiceNotes(facts));
}

export async function restore(name: string, options: Options): Promise<void> {
  const passphrase = givenPassphrase(options);
  const { config: configFile = defaultConfigFile } = options;
  const target = options.target({ accepts: 'empty-directory' });
  const request = { configFile, passphrase, force: options.force ?? false };
  const { facts, next, caution } = await createProgress().stage('verify and restore', () =>
    withFile(name, options, passphrase, (found) =>
      restoreBackup(target, found?.file ?? name, { ...request, ...found }),
    ),
  );
  print(`Restored ${describe(facts)}.`, ...keyServiceNotes(facts), next);
  if (caution) console.error(caution);
}

export async function list(options: Options): Promise<void> {
  const repository = readRepository(options);
  if (repository) {
    const { text: password } = await requirePassphrase(options);
    return printList(
      options,
      [],
      await createRestic({ ...repository, password }).snapshots(undefined, { withIncomplete: true }),
    );
  }
  const cluster = options.target();
  const files = await listBackups(cluster);
  // The files are needed most when the cluster does not run.
  const copies = await withTransport(cluster, listCopies).catch((error: unknown) => {
    console.error(`Cannot ask a server for the copies in a repository: ${messageOf(error)}`);
  });
  const all = [...(copies?.snapshots ?? []), ...(copies?.incomplete ?? [])].toSorted(
    (a, b) => a.takenAtMs - b.takenAtMs,
  );
  printList(options, files, all, copies?.intervalMs);
}

function printList(
  { output }: Options,
  files: readonly BackupFile[],
  snapshots: readonly Snapshot[],
  intervalMs?: number,
): void {
  const ofClaims = new Map(
    [...Map.groupBy(snapshots, ({ tags }) => tags.claim)]
      .flatMap(([claim, own]) => (claim ? copiesOfClaim(own, claim, intervalMs, Date.now()) : []))
      .map((copy) => [copy.id, copy]),
  );
  const when = (ms: number): readonly string[] => [timeText(ms), formatDuration(Date.now() - ms)];
  const ofFiles = files.map(({ path, takenAtMs, sizeBytes }) => [...when(takenAtMs), formatBytes(sizeBytes), path]);
  const ofCopies = snapshots.map((snapshot) => {
    const { id, takenAtMs, host, tags } = snapshot;
    const copy = ofClaims.get(id);
    const content = tags.claim ? `claim ${tags.claim}` : tags.member ? `cluster, from ${tags.member}` : 'other';
    const details = copy ? [stateText(copy), volumeText(copy)] : ['', ''];
    return [...when(takenAtMs), id.slice(0, 8), host, content, sizeText(copy ?? snapshot), ...details];
  });
  const header = ['COPIED AT', 'AGE', 'ID', 'CLUSTER', 'CONTENT', 'SIZE', 'STATE', 'VOLUME'];
  const tables = [
    ...(files.length > 0 ? [formatTable(['TAKEN AT', 'AGE', 'SIZE', 'FILE'], ofFiles)] : []),
    ...(snapshots.length > 0 ? [formatTable(header, ofCopies)] : []),
  ];
  if (output === 'json')
    console.log(
      JSON.stringify(
        {
          files,
          snapshots: snapshots.filter((each) => !each.isIncomplete),
          incomplete: snapshots.filter((each) => each.isIncomplete),
        },
        null,
        2,
      ),
    );
  else if (tables.length > 0) console.log(tables.join('\n\n'));
  else print('There is no scheduled backup yet. To save one now: ./trireme backup save FILE');
}

export async function printPassphrase(options: Options): Promise<void> {
  const { text, former = [] } = await passphraseOfCluster(options.target());
  console.log([text, ...(options.all ? former.toReversed() : [])].join('\n'));
  console.error(
    'Keep it away from the machines and the backups, as in a password manager. Without it, no backup opens.',
  );
}

export async function saveOneClaim(claim: ClaimName, options: Options): Promise<void> {
  const cluster = options.target();
  const { nodeName, outcome } = await createProgress().stage('copy the data', () =>
    withTransport(cluster, (api) => saveClaim(api, claim)),
  );
  print(`Saved ${claim.namespace}/${claim.name} from the node ${nodeName}.`);
  if (!outcome) return;
  const { mixed, pausedMs, hasReflinks, mistake } = outcome;
  const pause = pausedMs ? ` Its pods were paused for ${pausedMs} ms${hasReflinks ? ', to make reflinks' : ''}.` : '';
  print(mixed ? `The copy does not show one instant: ${mixed.detail}.` : `The copy shows one instant.${pause}`);
  if (mistake) throw new CodedError('bad-annotation', `follow the backup annotations of the claim: ${mistake}`);
}

export async function restoreOneClaim(claim: ClaimName, options: Options): Promise<void> {
  const cluster = options.target();
  const found = await withTransport(cluster, (api) => findClaimCopy(api, claim, options.snapshot));
  const id =
    found.type === 'copy'
      ? options.snapshot
      : (await askForCopy(found, options.node ? ['--node', options.node] : [])).id;
  const { snapshot, nodeName, kept } = await createProgress().stage('copy the data', () =>
    withTransport(cluster, (api) => restoreClaim(api, claim, { snapshot: id, node: options.node })),
  );
  print(
    `Restored ${claim.namespace}/${claim.name} as of ${timeText(snapshot.takenAtMs)} on the node ${nodeName}.`,
    ...(['whole', 'future'].includes(snapshot.state)
      ? []
      : [`That copy is ${stateText(snapshot)}: files can be missing.`]),
    ...(snapshot.isMixed ? ['That copy does not show one instant: check a database in it before you use it.'] : []),
    ...(kept ? [`Its former data is kept there in ${kept}. Delete that when you no longer need it.`] : []),
  );
}

export async function runJob(): Promise<void> {
  const job: BackupJob | RehearsalJob = JSON.parse(await readText(process.stdin));
  if (!('repository' in job)) return console.log(JSON.stringify(await runBackupJob(job)));
  // restic would outlive this process.
  const ending = new AbortController();
  process.once('SIGTERM', () => ending.abort());
  console.log(JSON.stringify(await rehearse(job, ending.signal)));
}

/** `use` gets no download if `name` is a file. */
async function withFile<T>(
  name: string,
  options: Options,
  passphrase: Passphrase | undefined,
  use: (download?: Download) => Promise<T>,
): Promise<T> {
  const repository = readRepository(options);
  if (!repository) return use();
  if (!passphrase)
    throw new CodedError('no-passphrase', `open ${repository.url}: give its passphrase with --passphrase-file FILE`);
  return withDownload(repository, passphrase, name, async (download) => {
    const result = await use(download);
    for (const note of download.notes) console.error(note);
    return result;
  });
}

export function givenPassphrase({ passphraseFile }: Options): Passphrase | undefined {
  return passphraseFile === undefined ? undefined : readPassphraseFile(passphraseFile);
}

async function requirePassphrase(options: Options): Promise<Passphrase> {
  try {
    return givenPassphrase(options) ?? (await passphraseOfCluster(options.target()));
  } catch (cause) {
    if (!hasCode(cause, 'no-cluster') && !hasCode(cause, 'not-ready')) throw cause;
    throw new CodedError(
      'no-passphrase',
      'open the backup: no cluster runs that knows its passphrase. Give --passphrase-file FILE',
      { cause },
    );
  }
}

function describe({ clusterName, revision, takenAtMs }: BackupFacts): string {
  return `the cluster ${clusterName} at revision ${revision} of ${timeText(takenAtMs ?? 0)}`;
}

function keyServiceNotes({ keyServices }: BackupFacts): readonly string[] {
  return keyServices.map(
    (endpoint) =>
      `The keys of the KMS at ${endpoint} are not in the backup. Its Secrets open only with that KMS and its plugin.`,
  );
}

export function print(...lines: readonly string[]): void {
  console.log(withCommandName(lines.join('\n')));
}
