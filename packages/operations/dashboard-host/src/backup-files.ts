import { backupPath } from '@trireme/membership';
import { probe } from '@trireme/membership/node';
import { createMemberSurvey, type Target } from '@trireme/target';

const timeoutMs = 5000;

/** Asks each member at its own address: a load balancer would choose any. `unknown` names the members that gave no list. */
export async function listBackupFiles(target: Target): Promise<object> {
  const survey = createMemberSurvey(target, timeoutMs);
  try {
    const members = await survey.ask();
    if (members.length === 0) throw new Error('list the backups: no member answers');
    const ask = (url: string) => probe<{ files: object[] }>(survey.connect(url), `${backupPath}/files`, timeoutMs);
    const lists = await Promise.all(members.map(({ url, report }) => report && ask(url)));
    return {
      files: lists.flatMap((list) => list?.files ?? []),
      unknown: members.filter((_, at) => !lists[at]).map(({ name }) => name),
    };
  } finally {
    await survey.close();
  }
}
