import type { ServicePart } from './unit-file.ts';

/** A member or a node. */
export interface DataOwner {
  /** Never repeats, also not in another cluster. Empty in a record that is missing or damaged. */
  readonly id: string;
  readonly name: string;
  readonly clusterName: string;
  /** Grows while a member runs, so an older copy of its directory has a lower count. 0 for a node. */
  readonly age: number;
}

/** What a machine knows about the data of a part, outside that data. */
export interface DataRecord extends DataOwner {
  readonly directory: string;
  /** A hash of the join token of the last start. */
  readonly token?: string | undefined;
  /** For a node: the `id` of the machine's member at the node's last start. */
  readonly memberId?: string | undefined;
  /** Why the part has refused to run since its last start. */
  readonly refusal?: { readonly code: string; readonly message: string } | undefined;
}

export type FoundData =
  | { readonly type: 'absent' }
  /** `problem` continues the sentence 'In DIRECTORY, ...'. */
  | { readonly type: 'damaged'; readonly problem: string }
  | ({ readonly type: 'whole' } & DataOwner)
  /** A restore, a join or a removal has left a note in the directory, which decides the next start. */
  | { readonly type: 'noted' };

export interface DataFacts {
  readonly part: ServicePart;
  readonly directory: string;
  readonly recordFile: string;
  readonly record: DataRecord;
  readonly found: FoundData;
  /** A person has given --join and a token that the part did not have at its last start. */
  readonly hasNewToken: boolean;
}

export type DataVerdict =
  | { readonly type: 'start' }
  /** The part joins as a new one. `isOutdated`: the directory looks whole, and must not be used. */
  | { readonly type: 'join'; readonly isOutdated: boolean }
  /** `problem` has the cause and the remedies, in sentences. */
  | { readonly type: 'wait'; readonly problem: string };

/** Decides whether a part that has run on this machine may start on what its data directory holds now. */
export function judgeData({ part, directory, recordFile, record, found, hasNewToken }: DataFacts): DataVerdict {
  if (found.type === 'noted') return { type: 'start' };
  const wait = (cause: string, ...remedies: readonly string[]): DataVerdict => ({
    type: 'wait',
    problem: [
      `The ${part} of this machine waits for the data of ${labelOf(part, record)}: ${cause}.`,
      ...remedies,
    ].join(' '),
  });
  const where = record.directory && record.directory !== directory ? ` It was in ${record.directory}.` : '';
  const mount = `Mount its disk, and the ${part} continues by itself.${where}`;
  if (found.type === 'whole' && record.id !== '' && found.id !== record.id) {
    const accept = `To use the data that is there, delete ${recordFile}.`;
    return wait(`${directory} holds another one, ${labelOf(part, found)}`, mount, accept);
  }
  if (found.type === 'whole' && found.age >= record.age) return { type: 'start' };
  if (hasNewToken) return { type: 'join', isOutdated: found.type === 'whole' };
  const rejoin = `If the data is lost, run ./trireme token on a server that works, and its ${part === 'server' ? 'first' : 'second'} line here.`;
  if (record.id === '')
    return wait(
      lossOf(found, directory),
      mount,
      `If the data is lost, delete ${recordFile} if it exists, and run ./trireme setup.`,
    );
  if (part === 'agent') return wait(lossOf(found, directory), mount, rejoin);
  const restore = 'If no server is left: ./trireme backup restore FILE --force.';
  const records = recordFile.replace(/\w+(?=\.\w+$)/, '*');
  const last = {
    absent: `To create a new, empty cluster, delete the files ${records}, and run ./trireme setup.`,
    damaged: `To create a new, empty cluster, delete the data directories and the files ${records}, and run ./trireme setup.`,
    whole: `If this is the only server, and you accept that later writes are lost, delete ${recordFile}.`,
  };
  return wait(lossOf(found, directory), mount, rejoin, restore, last[found.type]);
}

function lossOf(found: FoundData, directory: string): string {
  if (found.type === 'damaged') return `in ${directory}, ${found.problem}`;
  return found.type === 'whole' ? `${directory} was replaced by an older copy` : `it is not in ${directory}`;
}

function labelOf(part: ServicePart, { name, clusterName }: DataOwner): string {
  const kind = part === 'server' ? 'member' : 'node';
  return name === '' ? `its ${kind}` : `the ${kind} ${name} of the cluster ${clusterName}`;
}
