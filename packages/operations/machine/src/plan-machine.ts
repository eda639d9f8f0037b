import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import {
  type Config,
  type ConfigEntry,
  defaultConfigFile,
  readConfig,
  type ServicePart,
  serviceFiles,
  withChanges,
} from '@trireme/adapter-installation';
import { nodeNameOf } from '@trireme/agent';
import { CodedError } from '@trireme/base';
import { parseJoinToken } from '@trireme/membership';
import { readOptionalToken } from '@trireme/membership/node';
import { settingsWithKey } from '@trireme/settings';
import { type EarlierStart, findEarlierStart, partIn } from './machine-parts.ts';
import { placeByRole, placeDataDirectory, runsServer, sharedAddress } from './plan-setup.ts';
import type { FlagReader, SetupRequest } from './setup-request.ts';

/** What `setup` makes of this machine. */
export interface MachinePlan {
  readonly config: Config;
  readonly withServer: boolean;
  readonly tokens: Partial<Record<ServicePart, string>>;
  readonly earlier: Readonly<Record<ServicePart, EarlierStart | undefined>>;
}

const parts = ['server', 'agent'] as const;

/** Reads the machine and changes nothing. The given flags win over those of an earlier start, and these over the file. */
export function planMachine(flags: FlagReader, request: SetupRequest): MachinePlan {
  const stored = readConfig(defaultConfigFile);
  const changed = (...changes: readonly ConfigEntry[]): Config => ({
    ...stored,
    entries: withChanges(stored.entries, changes),
  });
  const dataDirOf = (part: ServicePart, config: Config): string => flags.optionsOf(part, config).dataDir;
  const given = placeDataDirectory(request.given, partIn);
  const located = changed(...placeByRole(given, true));
  const earlier = {
    server: findEarlierStart('server', dataDirOf('server', located)),
    agent: findEarlierStart('agent', dataDirOf('agent', located)),
  };
  const adopted = parts.flatMap((part) =>
    earlier[part] ? flags.entriesOf(part, earlier[part].flags, earlier[part].directory) : [],
  );
  const draft = changed(...adopted, ...placeByRole(given, true));
  const had = changed(...adopted, ...placeByRole(given, true).filter(({ key }) => key !== 'data-dir'));
  for (const part of parts) refuseLeftData(part, dataDirOf(part, had), dataDirOf(part, draft));
  const has = (part: ServicePart): boolean =>
    partIn(dataDirOf(part, draft)) === part || existsSync(serviceFiles(part).unit);
  const agent = flags.optionsOf('agent', draft);
  const server = flags.optionsOf('server', draft);
  const token = request.token ?? readOptionalToken(server) ?? readOptionalToken(agent);
  const tokenRole = token === undefined ? undefined : parseJoinToken(token).role;
  const joins = server.join.length + agent.join.length > 0;
  const withServer = runsServer({ isServer: has('server'), isNode: has('agent'), joins, tokenRole });
  const isOfAgent = (key: string): boolean => settingsWithKey(key).some(({ takers }) => takers.includes('agent'));
  const unused = withServer ? undefined : given.find(({ key }) => !isOfAgent(key));
  if (unused && !request.isFromFile)
    throw new CodedError(
      'bad-flag',
      `set up this machine: --${unused.key} is a flag of servers, and this machine is a node only`,
    );
  const entries = changed(...adopted, ...placeByRole(given, withServer)).entries;
  const isNew = withServer && !has('server') && !has('agent');
  const implied = [...(isNew ? sharedAddress(entries) : []), ...(agent.nodeName ? [] : keptNodeName(agent.dataDir))];
  const config = { ...stored, entries: withChanges(entries, implied) };
  for (const part of parts) flags.optionsOf(part, config);
  return { config, withServer, tokens: tokenRole ? { [tokenRole]: token } : {}, earlier };
}

/** A part that starts in an empty directory would create a second cluster, or a second node. */
function refuseLeftData(part: ServicePart, before: string, after: string): void {
  if (before === after || partIn(before) !== part || partIn(after) === part) return;
  throw new CodedError(
    'bad-flag',
    `set up this machine: the data of its ${part} is in ${before}, not in ${after}. Stop the ${part} and move the directory, or leave out --data-dir`,
  );
}

/** A node that joined under another name than the host name keeps it, also after a rollback to a release that needs the flag. */
function keptNodeName(dataDir: string): readonly ConfigEntry[] {
  const name = nodeNameOf({ dataDir });
  return name !== hostname().toLowerCase() ? [{ section: 'shared', key: 'node-name', value: name }] : [];
}
