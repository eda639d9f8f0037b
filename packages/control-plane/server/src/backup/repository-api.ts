import { checkRepositoryUrl, requireCredentials } from '@trireme/adapter-restic';
import type { BackupKeeper, RepositoryRequest } from '@trireme/backup-schedule/host';
import { hasCode, isJsonObject, messageOf } from '@trireme/base';
import { BadRequest, backupPath } from '@trireme/membership';
import { json, type MemberRequest, type MemberRoute, readJson } from '@trireme/membership/host';

/** All but `show` are POSTs that need a majority, and answer when the work is done. */
export const repositoryPaths = {
  /** GET: `RepositoryState`. */
  show: `${backupPath}/repository`,
  /** Takes a `RepositoryRequest`. */
  set: `${backupPath}/repository/set`,
  remove: `${backupPath}/repository/remove`,
  resume: `${backupPath}/repository/resume`,
  save: `${backupPath}/save`,
  /** `Rehearsed`. */
  check: `${backupPath}/check`,
  /** Takes a `passphrase`, or generates one. Answers with the `Passphrase`. */
  beginRotation: `${backupPath}/rotation/begin`,
  /** `FinishedRotation`. */
  finishRotation: `${backupPath}/rotation/finish`,
} as const;

/** Empty without a repository. It has no secret. */
export interface RepositoryState {
  readonly url?: string;
  readonly id?: string | undefined;
  readonly credentialNames?: readonly string[];
  /** Why the cluster does not write to it. */
  readonly readOnly?: string | undefined;
}

export function repositoryRoutes(keeper: BackupKeeper): readonly MemberRoute[] {
  const post = (path: string, work: (request: MemberRequest) => Promise<unknown>): MemberRoute => ({
    method: 'POST',
    path,
    async answer(request) {
      try {
        return json((await work(request)) ?? {});
      } catch (error) {
        // Clients may repeat a request after 503, so only causes that end by themselves get that status.
        const isPassing = hasCode(error, 'cancelled') || hasCode(error, 'no-majority');
        throw isPassing ? error : new BadRequest(messageOf(error));
      }
    },
  });
  const show = async (): Promise<RepositoryState> => {
    const access = await keeper.access();
    if (!access) return {};
    return {
      url: access.url,
      id: access.id,
      credentialNames: Object.keys(access.credentials),
      readOnly: access.readOnly,
    };
  };
  return [
    { method: 'GET', path: repositoryPaths.show, answer: async () => json(await show()) },
    post(repositoryPaths.set, async (request) => {
      const wanted = checkedRequest(await readJson(request));
      request.note({ repository: wanted.url });
      return keeper.setRepository(wanted);
    }),
    post(repositoryPaths.remove, keeper.removeRepository),
    post(repositoryPaths.resume, keeper.resume),
    post(repositoryPaths.save, keeper.saveNow),
    post(repositoryPaths.check, keeper.check),
    post(repositoryPaths.beginRotation, async (request) =>
      keeper.beginRotation(checkedPassphrase((await readJson<{ passphrase?: unknown }>(request)).passphrase)),
    ),
    post(repositoryPaths.finishRotation, keeper.finishRotation),
  ];
}

function checkedRequest(body: Partial<Record<keyof RepositoryRequest, unknown>>): RepositoryRequest {
  const { url, credentials: given, passphrase, create } = body;
  if (typeof url !== 'string') throw new BadRequest('the request has no url');
  checkRepositoryUrl(url);
  if (given !== undefined && !(isJsonObject(given) && Object.values(given).every((each) => typeof each === 'string')))
    throw new BadRequest('the credentials must be names with texts');
  const credentials = given as RepositoryRequest['credentials'];
  if (credentials) requireCredentials({ url, credentials });
  return { url, credentials, passphrase: checkedPassphrase(passphrase), create: create === true };
}

function checkedPassphrase(text: unknown): string | undefined {
  if (text === undefined || (typeof text === 'string' && /^.*\S.*$/.test(text))) return text;
  throw new BadRequest('the passphrase must be one line of text');
}
