import { useState } from 'preact/hooks';
import { asRequestError, writeHost } from '../api/request.ts';
import { Command } from '../parts/command.tsx';
import type { Session } from '../state/cluster.ts';
import { Logo } from './navigation.tsx';

export function Login({ session }: { readonly session: Session }) {
  const [problem, setProblem] = useState<string>();
  const signIn = (event: SubmitEvent): void => {
    event.preventDefault();
    const token = String(new FormData(event.currentTarget as HTMLFormElement).get('token')).trim();
    writeHost('./login', { method: 'POST', body: { token } }).then(
      () => location.reload(),
      (error: unknown) => setProblem(asRequestError(error).message),
    );
  };
  return (
    <main class="login">
      <form onSubmit={signIn}>
        <Logo />
        <h1>Sign in to {session.cluster}</h1>
        <p class="muted">You see and change what your own permissions allow.</p>
        {session.login === 'openid' ? (
          <a class="button primary" href="./login/openid">
            Sign in with OpenID
          </a>
        ) : (
          <>
            <label for="token">Token</label>
            <input id="token" name="token" type="password" autocomplete="off" required />
            {problem && (
              <p class="notice failing" role="alert">
                {problem}
              </p>
            )}
            <button type="submit" class="button primary">
              Sign in
            </button>
            <p class="muted">This prints the token of a service account:</p>
            <Command text="kubectl create token NAME" />
          </>
        )}
      </form>
    </main>
  );
}
