import {
  type EndpointsAnswer,
  endpointsPath,
  type ListedMember,
  type MemberReport,
  membersPath,
  statusPath,
} from '@trireme/membership';
import { probe } from '@trireme/membership/node';
import type { HttpTransport } from '@trireme/ports';
import { connect, serverOf } from './connect.ts';
import { likelyUrl } from './read-sources.ts';
import type { Target } from './target.ts';

export interface SurveyedMember extends Pick<ListedMember, 'id' | 'name' | 'isLearner'> {
  /** The URL of its own API. For a member that has never answered, the most likely one. */
  readonly url: string;
  /** Undefined if it does not answer. */
  readonly report: MemberReport | undefined;
}

/** Finds all members of a cluster of any release, and asks each. It remembers them, so later calls also list those that are down. */
export interface MemberSurvey {
  ask(): Promise<readonly SurveyedMember[]>;
  /** An administrator's connection to one member. It stays open until `close`. */
  connect(url: string): HttpTransport;
  close(): Promise<void>;
}

type KnownMember = Omit<SurveyedMember, 'report'>;

export function createMemberSurvey(target: Target, timeoutMs = 2000): MemberSurvey {
  const server = serverOf(target);
  const isKept = target.keeper !== undefined;
  const transports = new Map<string, HttpTransport>();
  const connectTo = (url: string): HttpTransport => {
    const transport = transports.get(url) ?? connect(target, [url]);
    transports.set(url, transport);
    return transport;
  };
  const askAll = <T>(urls: readonly string[], path: string) =>
    Promise.all(urls.map((url) => probe<T>(connectTo(url), path, timeoutMs)));
  let known: readonly KnownMember[] = target.knownMembers.map((member) => ({ ...member, isLearner: false }));
  return {
    connect: connectTo,
    async ask() {
      // The members of a keeper share the address of the kubeconfig and the one that they publish.
      const seeds = [...new Set([...known.map(({ url }) => url), ...(isKept ? [] : [new URL(server).origin])])];
      const [lists, lives] = await Promise.all([
        askAll<readonly ListedMember[]>(seeds, membersPath),
        askAll<EndpointsAnswer>(isKept ? [] : seeds, endpointsPath),
      ]);
      const listed = lists.find(Boolean)?.map(({ peerUrl, ...member }): KnownMember => {
        const before = known.find(({ id, name }) => id === member.id || (isKept && name === member.name));
        return { ...member, url: before?.url ?? likelyUrl(server, peerUrl) };
      });
      // The shared address of a load balancer comes last, so that it names a member only if nothing else does.
      const own = [...known, ...(listed ?? [])].map(({ url }) => url);
      const urls = [...new Set([...lives.flatMap((live) => live?.endpoints ?? []), ...own, ...seeds])];
      const reports = await askAll<MemberReport>(urls, statusPath);
      const found = urls.flatMap((url, at) => (reports[at] ? [{ url, report: reports[at] }] : []));
      known = (listed ?? withFound(known, found)).map((member) => {
        const url = found.find(({ report }) => report.memberId === member.id)?.url ?? member.url;
        // The first member of a cluster of 0.1 has no name in the store.
        const name = member.name || known.find((each) => each.url === url)?.name || new URL(url).hostname;
        return { ...member, name, url };
      });
      return known.map((member) => ({
        ...member,
        report: found.find(({ report }) => report.memberId === member.id)?.report,
      }));
    },
    async close() {
      for (const transport of transports.values()) await transport.close?.();
    },
  };
}

/** Without a majority, and in 0.1, no member lists the others. A member that answers at a known URL replaces the one that was there. */
function withFound(
  known: readonly KnownMember[],
  found: readonly { readonly url: string; readonly report: MemberReport }[],
): readonly KnownMember[] {
  const members = [...known];
  for (const { url, report } of found) {
    if (members.some(({ id }) => id === report.memberId)) continue;
    const at = members.findIndex((member) => member.url === url);
    const name = members[at]?.name ?? new URL(url).hostname;
    members[at < 0 ? members.length : at] = { id: report.memberId, name, url, isLearner: false };
  }
  return members;
}
