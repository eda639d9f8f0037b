import { clockOffsetOfDate } from '@trireme/adapter-system';
import { type MemberReport, membersPath, statusPath } from '@trireme/membership';
import type { HttpTransport } from '@trireme/ports';
import { connect, createMemberSurvey, likelyUrl, serverOf, type Target } from '@trireme/target';
import { versionText } from '@trireme/upgrade-api';
import type { ClusterFacts, MemberState } from './cluster-status.ts';
import { type Answer, answerTimeoutMs, jsonOf, measure, patientTimeoutMs } from './measure.ts';
import { healthOf } from './member-health.ts';
import { parseScrape } from './scrape.ts';

/** Every release reads this from the store, with the confirmation of a majority. */
const confirmedReadPath = '/api/v1/namespaces/kube-system';

/** Finds all members and asks each one. Needs no majority. */
export async function findMembers(target: Target): Promise<Pick<ClusterFacts, 'members' | 'isMemberListPartial'>> {
  const askAt = async <Known>({ url, ...known }: Known & { readonly url: string }) => {
    const state = await memberState(connect(target, [url], patientTimeoutMs));
    return { ...known, address: new URL(url).host, ...state };
  };
  if (target.keeper) {
    const own = target.members.map(({ ordinal, name, url, etcdUrl }) =>
      askAt({ ordinal, name, url, ...(etcdUrl && { etcd: etcdUrl }) }),
    );
    return { members: await Promise.all(own) };
  }
  const { origin, hostname } = new URL(serverOf(target));
  const survey = createMemberSurvey(target, answerTimeoutMs);
  const surveyed = await survey.ask();
  const serving = surveyed.find(({ report }) => report)?.url;
  // 0.1 has no list of members, and 0.2 needs a majority for it.
  const isOld = serving !== undefined && !surveyed.some(({ report }) => report?.version);
  const isMemberListPartial = isOld && (await measure(survey.connect(serving), membersPath)).problem !== undefined;
  await survey.close();
  const first = await Promise.all(
    surveyed.length > 0
      ? surveyed.map(({ report, ...known }) => askAt(known))
      : [askAt({ name: hostname, url: origin })],
  );
  // Later releases also know the others without a majority.
  const remembered = first.find(({ health }) => health)?.health?.members ?? [];
  const rest = await Promise.all(
    remembered.map(({ id, name, isLearner, url, peerUrl }) => {
      const found = first.find((each) => each.id === id);
      const likely = () => likelyUrl(origin, URL.canParse(peerUrl) ? peerUrl : `https://${name}`);
      if (!found) return askAt({ id, name, isLearner, url: url ?? likely() });
      return { ...found, name: name === id ? found.name : name };
    }),
  );
  // A member that answers, and that the others do not know, may run a cluster of its own.
  const others = first.filter(
    ({ id, state }) => rest.length === 0 || (state !== 'silent' && !rest.some((each) => each.id === id)),
  );
  return { members: [...rest, ...others].map((member, at) => ({ ordinal: at + 1, ...member })), isMemberListPartial };
}

/** Closes the transport. */
async function memberState(transport: HttpTransport): Promise<MemberState> {
  try {
    const answer = await measure(transport, statusPath, patientTimeoutMs);
    const report = jsonOf<MemberReport>(answer);
    if (answer.problem !== undefined || !report)
      return { state: 'silent', leader: false, problem: answer.problem ?? 'it is no member of a Trireme cluster' };
    const [read, metrics] = await Promise.all([
      measure(transport, confirmedReadPath, patientTimeoutMs),
      measure(transport, '/metrics', patientTimeoutMs),
    ]);
    const { ready, leaderId, memberId, term, revision, dataBytes, raftIndex } = report;
    const scrape = metrics.problem === undefined ? parseScrape(metrics.text) : undefined;
    const health = scrape && healthOf(scrape);
    return {
      id: memberId,
      state: ready ? 'ready' : 'starting',
      leader: leaderId !== '0' && leaderId === memberId,
      ...(!health?.etcd && { term, revision, dataBytes, raftIndex }),
      ...majorityOf(read),
      clockOffsetMs: clockOffsetOfDate(answer.date, answer),
      version: versionText(report.version),
      isFinalized: report.isFinalized,
      health,
      problem: metrics.problem,
    };
  } finally {
    await transport.close?.();
  }
}

/** A refused permission says nothing about the majority. */
function majorityOf(read: Answer): Pick<MemberState, 'hasMajority' | 'readProblem'> {
  if (read.problem === undefined || read.status === 404) return { hasMajority: true };
  return read.status === 401 || read.status === 403 ? { readProblem: read.problem } : { hasMajority: false };
}
