import { execFile } from 'node:child_process';
import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePorts } from '@trireme/programs';
import type { Command, Workshop } from '../run/processes.ts';
import { bundleTrireme } from '../store/ours.ts';
import { type ApiCluster, type ApiMember, type Credentials, startApiCluster } from './api-cluster.ts';

export interface MemberPlan {
  readonly count: 1 | 3;
  /** Further flags of `trireme server`. */
  readonly flags: readonly string[];
  readonly env?: Command['env'];
  /** The directory of the members in the workshop. Default 'ours'. */
  readonly name?: string;
  /** Default: the program of this clone. */
  readonly program?: Command | undefined;
}

/** The peer has no scheduler and no controllers either, and they would change the pods that are measured. */
export const apiAlone: MemberPlan = { count: 3, flags: ['--disable-scheduler', '--disable-controller-manager'] };

/** The data directory of the member at this position, from 0. */
export const memberDirectory = ({ directory }: Workshop, index: number, name = 'ours'): string =>
  join(directory, name, `m${index + 1}`);

/** Members of the product with default settings. */
export async function startOurMembers(
  workshop: Workshop,
  nodeFlags: readonly string[],
  members = apiAlone,
): Promise<ApiCluster> {
  const program = members.program ?? bundleTrireme(nodeFlags);
  const directory = join(workshop.directory, members.name ?? 'ours');
  await mkdir(directory, { recursive: true });
  const ports = await freePorts(6);
  const dataOf = (index: number): string => memberDirectory(workshop, index, members.name);
  const plan = (index: number, token?: string): ApiMember => {
    const name = `m${index + 1}`;
    const flags = [
      ...['server', '--name', name, '--data-dir', dataOf(index)],
      ...['--listen', `127.0.0.1:${ports[index]}`, '--peer-listen', `127.0.0.1:${ports[3 + index]}`],
      ...members.flags,
      ...(token === undefined ? [] : ['--join', `127.0.0.1:${ports[0]}`]),
    ];
    const env = { ...members.env, TRIREME_EGRESS: 'off', ...(token !== undefined && { TRIREME_TOKEN: token }) };
    const command = { program: program.program, args: [...program.args, ...flags], env };
    return { name, port: ports[index] ?? 0, processes: [{ command, logFile: join(directory, `${name}.log`) }] };
  };
  return startApiCluster(
    workshop,
    () => readAdministrator(join(dataOf(0), 'admin.kubeconfig')),
    [plan(0)],
    async () => {
      if (members.count === 1) return [];
      const token = await createToken(program, dataOf(0), 'server');
      return [plan(1, token), plan(2, token)];
    },
  );
}

async function readAdministrator(file: string): Promise<Credentials> {
  const text = await readFile(file, 'utf8');
  const read = (field: string): string => {
    const encoded = new RegExp(`${field}"?: *"?([A-Za-z0-9+/=]+)`).exec(text)?.[1];
    if (encoded === undefined) throw new Error(`read ${file}: it has no ${field}`);
    return Buffer.from(encoded, 'base64').toString();
  };
  return {
    ca: read('certificate-authority-data'),
    cert: read('client-certificate-data'),
    key: read('client-key-data'),
  };
}

export async function createToken(
  { program, args }: Command,
  dataDir: string,
  role: 'server' | 'agent',
): Promise<string> {
  const create = [...args, 'token', 'create', '--role', role, '--data-dir', dataDir];
  return (await promisify(execFile)(program, create)).stdout.trim();
}
