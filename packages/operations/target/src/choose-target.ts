import { CodedError, hasCode } from '@trireme/base';
import { defaultClusterName, type Target } from './target.ts';

/** 'saves': writes a file from the cluster. */
export type Effect = 'reads' | 'saves' | 'changes';

/** What a command declares, and the flags that the user gave. */
export interface TargetRequest {
  /**
   * 'user': acts like kubectl, so $KUBECONFIG comes before this machine. 'administrator': this machine comes first.
   * 'machine': needs the files of a member, so no kubeconfig can replace this machine.
   */
  readonly as: 'user' | 'administrator' | 'machine';
  readonly effect: Effect;
  /** The command also works without a member: on a machine with only a node, even one that has not joined, or on a directory that it fills. */
  readonly accepts?: 'node' | 'any-node' | 'empty-directory' | undefined;
  /** For messages: the flag that gave `name`, and the flag for another cluster. Default: --name and --context. */
  readonly nameFlag?: '--cluster';
  readonly otherFlag?: '--kubeconfig';
  readonly name?: string | undefined;
  readonly dataDir?: string | undefined;
  readonly kubeconfig?: string | undefined;
  readonly context?: string | undefined;
}

/** A source that cannot be read fails only the commands that choose it. A missing file or context has the code 'no-context'. */
export type Found = Target | Error;

/** All places that can name a cluster. Of each kubeconfig: the context of `--context`, or else its current one. */
export interface Sources {
  readonly flag: Found | undefined;
  readonly variable: Found | undefined;
  readonly home: Found;
  /** The clusters of `up`. */
  readonly kept: ReadonlyMap<string, Found>;
  /** In `--data-dir` or the server's default directory. It has no members if that directory has none. */
  readonly server: Target;
  /** This machine has had a server, although its directory has no member now. */
  readonly lacksServerData?: boolean;
  /** In `--data-dir` or the agent's default directory. */
  readonly node: Target | undefined;
  /** For the clusters of this machine, by their kubeconfig: the context of `--context`, or else the cluster's own. */
  readonly ownContexts: ReadonlyMap<string, Found>;
}

export interface Choice {
  readonly target: Target;
  /** 'this machine', a flag, or a kubeconfig. */
  readonly source: string;
  /** Another cluster that the user may mean, and how to choose it. */
  readonly other?: (Omit<Choice, 'other'> & { readonly remedy: string }) | undefined;
}

/**
 * Chooses the cluster of a command. The first of these that exists decides, and a failure there never leads to the next:
 *
 * 1. Flags: `--name` or `--data-dir`; `--kubeconfig` or `--context`.
 * 2. $KUBECONFIG, for a command that acts as the user.
 * 3. The cluster of this machine: that of `up`, else that of its server.
 * 4. $KUBECONFIG, else ~/.kube/config. The current context is any cluster that the user last worked with, so an
 *    administrator's command does not change it.
 *
 * If $KUBECONFIG and this machine have different clusters, the result names the one that lost.
 */
export function chooseTarget(request: TargetRequest, sources: Sources): Choice {
  const { as, name, dataDir, kubeconfig, context } = request;
  const { flag, variable, home } = sources;
  const own = ownCluster(request, sources);
  const fromMachine = (source: string): Choice => ({
    target: as === 'user' ? asUser(required(own), sources) : required(own),
    source,
  });
  if (name !== undefined || dataDir !== undefined) {
    if (context === undefined || as === 'user')
      return fromMachine(dataDir === undefined ? (request.nameFlag ?? '--name') : '--data-dir');
    throw new CodedError('bad-flag', 'find the cluster: --context and --name or --data-dir both name it. Give one');
  }
  const hasCluster = sources.kept.size > 0 || !(own instanceof Error);
  if (kubeconfig !== undefined) return { target: required(flag ?? home), source: '--kubeconfig' };
  if (context !== undefined) {
    const isOwnContext = as === 'user' && hasCluster && !variable && hasCode(home, 'no-context');
    return isOwnContext ? fromMachine('--context') : { target: required(variable ?? home), source: '--context' };
  }
  if (variable && as === 'user') return fromVariable(request, required(variable), own, sources);
  if (hasCluster || as === 'machine')
    return { ...fromMachine('this machine'), other: otherInVariable(request, required(own), sources) };
  const current = variable ?? home;
  const target = required(hasCode(current, 'no-context') ? own : current);
  if (as === 'user' || request.effect !== 'changes')
    return { target, source: variable ? '$KUBECONFIG' : '~/.kube/config' };
  throw new CodedError(
    'no-cluster',
    `no cluster "${defaultClusterName}" on this machine. To change the current cluster of ${target.kubeconfig}, add: --context ${target.name}`,
  );
}

/** The line that a command prints before it begins. Undefined if it only reads, and nothing is in doubt. */
export function describeChoice({ other, ...chosen }: Choice, effect: Effect): string | undefined {
  const label = ({ target: { name, urls, directory }, source }: Choice): string =>
    `${name} ${urls.length > 0 ? `at ${urls[0]}` : `in ${directory}`} (from ${source})`;
  if (other) return `Using the cluster ${label(chosen)}, not ${label(other)}. ${other.remedy}`;
  return effect === 'reads' ? undefined : `Using the cluster ${label(chosen)}.`;
}

export function noCluster(name: string, others: readonly string[]): CodedError {
  const hint = others.length > 0 ? `\nClusters on this machine: ${others.join(', ')}. Choose one with --name.` : '';
  return new CodedError(
    'no-cluster',
    `no cluster "${name}" on this machine. Create it with: ./trireme up --name ${name}${hint}\n` +
      'For a member that was started by hand, use kubectl, kubeconfig or token with --data-dir.',
  );
}

function ownCluster(
  { name: given, dataDir, accepts }: TargetRequest,
  { kept, server, node, lacksServerData }: Sources,
): Found {
  const member = server.members.length > 0 || accepts === 'empty-directory' ? server : undefined;
  const onlyNode = accepts === 'any-node' || (accepts === 'node' && node?.cas.length) ? node : undefined;
  if (dataDir !== undefined) {
    const why = `read ${dataDir}: it holds no member. Start one with: ./trireme server`;
    return member ?? onlyNode ?? new CodedError('no-member', why);
  }
  const name = given ?? defaultClusterName;
  return (
    kept.get(name) ??
    // The default name means the server of this machine, whatever its cluster is called.
    (name === defaultClusterName || name === member?.name ? member : undefined) ??
    (given === undefined && kept.size === 0 ? onlyNode : undefined) ??
    (lacksServerData && given === undefined
      ? new CodedError(
          'data-missing',
          `the data of this machine's server is not in ${server.directory}. For the cause and the remedy: ./trireme status`,
        )
      : noCluster(name, [...kept.keys()]))
  );
}

function asUser(own: Target, { ownContexts }: Sources): Target {
  const user = required(ownContexts.get(own.kubeconfig) ?? own);
  // Users add other clusters to the administrator's kubeconfig.
  return isSame(own, user) ? { ...own, login: user.login, urls: user.urls } : user;
}

function fromVariable({ effect }: TargetRequest, target: Target, own: Found, sources: Sources): Choice {
  // A restored copy has the CA of its original, so only a command that reads may turn to other members.
  const twin = effect === 'reads' ? twinOf(target, sources) : undefined;
  const known = twin ? [...twin.urls, ...twin.knownMembers.map(({ url }) => url)] : [];
  const spareUrls = [...new Set(known)].filter((url) => !target.urls.includes(url));
  const isOther = !(own instanceof Error) && differs(own, target);
  return {
    target: { ...target, spareUrls },
    source: '$KUBECONFIG',
    other: isOther ? { target: own, source: 'this machine', remedy: add(`--name ${own.name}`) } : undefined,
  };
}

function otherInVariable({ as, otherFlag }: TargetRequest, own: Target, sources: Sources): Choice['other'] {
  const { variable: target } = sources;
  if (!target || target instanceof Error || !differs(own, target)) return undefined;
  const twin = twinOf(target, sources);
  const ofTwin = twin && (twin.keeper ? `--name ${twin.name}` : `--data-dir ${twin.directory}`);
  const ofFile = otherFlag && `${otherFlag} ${target.kubeconfig}`;
  const flag = ofFile ?? (as === 'machine' ? ofTwin : `--context ${target.name}`);
  return { target, source: '$KUBECONFIG', remedy: flag ? add(flag) : 'For that one, run this on one of its servers.' };
}

/** The cluster of this machine that a kubeconfig names. */
function twinOf(target: Target, { kept, server }: Sources): Target | undefined {
  return [...kept.values(), server].find((each): each is Target => !(each instanceof Error) && isSame(each, target));
}

/** During a rotation a cluster has two CAs, and a kubeconfig may have only one. */
const isSame = (a: Target, b: Target): boolean => a.cas.some((ca) => b.cas.includes(ca));
/** A directory without a CA holds no cluster that could be mistaken. */
const differs = (own: Target, named: Target): boolean => own.cas.length > 0 && !isSame(own, named);
const add = (flag: string): string => `For that one, add: ${flag}`;

function required(found: Found): Target {
  if (found instanceof Error) throw found;
  return found;
}
