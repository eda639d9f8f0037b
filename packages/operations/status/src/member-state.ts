import { clockOffsetOfDate } from '@trireme/adapter-system';
import { type MemberReport, statusPath } from '@trireme/membership';
import type { HttpTransport } from '@trireme/ports';
import { versionText } from '@trireme/upgrade-api';
import type { MemberState } from './cluster-status.ts';
import { jsonOf, measure, patientTimeoutMs } from './measure.ts';
import { healthOf } from './member-health.ts';
import { parseScrape } from './scrape.ts';

/** Every release reads this from the store, with the confirmation of a majority. */
const confirmedReadPath = '/api/v1/namespaces/kube-system';

/** Closes the transport. */
export async function memberState(transport: HttpTransport): Promise<MemberState> {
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
      hasMajority: read.problem === undefined || read.status === 404,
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
