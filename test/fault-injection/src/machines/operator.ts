import { appendFileSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { copyProgram, type Machine } from '@trireme/machines';
import { eventually, s3Credentials, s3ServerArgs } from '@trireme/programs';

/** Does what the guides tell a person to do. Nothing else repairs the cluster. */
export interface Operator {
  /** Runs `trireme WORDS` and returns its output. Throws if it fails. */
  trireme(machine: Machine, words: string): Promise<string>;
  create(machine: Machine): Promise<void>;
  /** Sets up a machine with an empty disk, with the line that `member` prints and nothing more. */
  join(machine: Machine, member: Machine): Promise<void>;
  /** Saves a backup and its passphrase away from the machines. */
  saveBackup(machine: Machine): Promise<void>;
  /** Makes a machine with an empty disk the only server of the saved cluster. */
  restoreBackup(machine: Machine): Promise<void>;
  /** Upgrades to a new build of the same program, and returns the build's name. */
  upgrade(machine: Machine): Promise<string>;
  /** Powers a machine off and replaces its disk. Its log is kept. */
  replaceDisk(machine: Machine): Promise<void>;
}

export interface OperatorPlace {
  readonly clusterName: string;
  /** A directory that all machines see, and that outlives their disks. */
  readonly directory: string;
  readonly logDirectory: string;
  /** The URL of the restic repository, if the run has one. */
  readonly repository: string | undefined;
  say(text: string): void;
}

const commandMs = 900_000;
const credentialsFile = '/etc/s3.env';

export function createOperator({ clusterName, directory, logDirectory, repository, say }: OperatorPlace): Operator {
  const [backup, passphrase] = [join(directory, 'backup.tar.age'), join(directory, 'passphrase')];
  let builds = 1;
  const program = (): string => join(directory, `build${builds}`);
  // A copy, so that a change of the checkout does not reach a run that is under way.
  copyProgram(program(), { build: 'build1' });
  const run = async (machine: Machine, command: string, words: string, input = ''): Promise<string> => {
    say(`${machine.name}$ trireme ${words}`);
    const { code, stdout, stderr } = await machine.run(`${command} ${words}`, { input, timeoutMs: commandMs });
    appendFileSync(join(logDirectory, 'commands.log'), `${machine.name}$ trireme ${words}\n${stderr}${stdout}\n`);
    if (code !== 0) throw new Error(`trireme ${words} on ${machine.name} ended with ${code}: ${stderr}${stdout}`);
    return stdout;
  };
  const trireme = (machine: Machine, words: string) => run(machine, 'trireme', words);
  const fromCopy = (machine: Machine, words: string, input?: string) =>
    run(machine, `env TRIREME_ROOT=${program()} node ${program()}/dist/trireme.mjs`, words, input);
  return {
    trireme,
    async create(machine) {
      writeFileSync(machine.path(credentialsFile), s3Credentials, { flush: true });
      const copies = repository
        ? ` --backup-repository ${repository} --backup-credentials-file ${credentialsFile}`
        : '';
      await fromCopy(machine, `setup --cluster-name ${clusterName} --ingress off${copies}`);
    },
    async join(machine, member) {
      const printed = await eventually('a token', () => trireme(member, 'token'));
      const [, token, flags] = /^echo (\S+) \| .*trireme (?:setup|server) (.*)$/m.exec(printed) ?? [];
      if (!flags) throw new Error(`trireme token printed no line for a server: ${printed}`);
      await fromCopy(machine, `setup ${flags}`, token);
    },
    async saveBackup(machine) {
      rmSync(backup, { force: true });
      await trireme(machine, `backup save ${backup}`);
      writeFileSync(passphrase, await trireme(machine, 'backup passphrase'));
    },
    async restoreBackup(machine) {
      const printed = await fromCopy(machine, `backup restore ${backup} --passphrase-file ${passphrase}`);
      await fromCopy(machine, 'setup');
      const [resume] = /backup repository resume$/m.exec(printed) ?? [];
      if (resume) await trireme(machine, resume);
    },
    async upgrade(machine) {
      const source = program();
      const build = `build${++builds}`;
      copyProgram(program(), { build, source });
      await trireme(machine, `upgrade --to ${program()}`);
      rmSync(source, { recursive: true });
      return build;
    },
    async replaceDisk(machine) {
      say(`${machine.name} loses its disk`);
      await machine.powerOff();
      appendFileSync(join(logDirectory, `${machine.name}.log`), `${machine.log()}\n--- the disk is replaced\n`);
      await machine.wipeDisk();
    },
  };
}

/** Starts an S3 server on the machine, and returns the URL of a restic repository in it. */
export async function startRepository(machine: Machine): Promise<string> {
  mkdirSync(join(machine.disk, 's3/bucket'), { recursive: true });
  machine.start(`rclone ${s3ServerArgs(`${machine.address}:9000`, '/var/lib/s3').join(' ')}`);
  await eventually('S3 listens', async () => machine.log().includes(':9000') || undefined);
  return `s3:http://${machine.address}:9000/bucket`;
}
