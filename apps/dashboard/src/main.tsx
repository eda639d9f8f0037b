import { render } from 'preact';
import { asRequestError, readHost, signedOutEvent } from './api/request.ts';
import { Frame } from './frame/frame.tsx';
import { Clusters } from './frame/navigation.tsx';
import { Failure } from './parts/empty.tsx';
import { discover, keepTime, kinds, readHistoryStatus, type Session, session } from './state/cluster.ts';
import { keepProbing } from './state/connection.ts';
import { go, namespace } from './state/location.ts';
import { isAllowed } from './state/rights.ts';

async function start(): Promise<void> {
  const current = await readHost<Session>('./session');
  session.value = current;
  if (!current.isSignedIn) {
    const { Login } = await import('./frame/login.tsx');
    return render(<Login session={current} />, document.body);
  }
  const reloadIfSignedOut = async (): Promise<void> => {
    if (!(await readHost<Session>('./session')).isSignedIn) location.reload();
  };
  if (current.login !== 'none') addEventListener(signedOutEvent, () => void reloadIfSignedOut().catch(() => {}));
  await Promise.all([discover(), readHistoryStatus()]);
  const pods = kinds.value.get('pods');
  // A user of one namespace would see only refusals in "all namespaces".
  if (pods && !namespace.value && !(await isAllowed('list', pods, {}))) go({ namespace: current.namespace }, 'replace');
  keepTime();
  void keepProbing();
  render(<Frame />, document.body);
}

function showFailure(error: unknown): void {
  render(
    <main class="login">
      <Failure error={asRequestError(error)} />
      {session.value?.clusters && (
        <div class="brand">
          {session.value.cluster}
          <Clusters />
        </div>
      )}
    </main>,
    document.body,
  );
}

function startUntilItWorks(): void {
  const silence = setTimeout(showFailure, 8000, 'No answer has come yet.');
  start()
    .finally(() => clearTimeout(silence))
    .catch((error: unknown) => {
      showFailure(error);
      setTimeout(startUntilItWorks, 3000);
    });
}

startUntilItWorks();
