import { type ExecFileOptions, execFile } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { chownSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { isAbsolute, join } from 'node:path';
import { commandEnvironment } from '@trireme/adapter-system';
import type { Helm } from '@trireme/manifests/charts';
import { subjects } from '@trireme/member';
import { type ClusterSecrets, caBundle } from '@trireme/membership';
import type { CancelSignal } from '@trireme/ports';

const inherited = /^(https?_proxy|no_proxy|SSL_CERT_(FILE|DIR))$/i;
const missing = 'helm is not installed. Put it into /usr/local/bin on at least one server';

function findHelm(): string | undefined {
  const directories = commandEnvironment().PATH?.split(':').filter(isAbsolute) ?? [];
  return directories.map((directory) => join(directory, 'helm')).find(existsSync);
}

/** Runs the helm on PATH in an empty home directory, so without plugins, repositories and logins. */
export function helmProgram(kubeconfig: () => Promise<string>): Helm {
  return {
    obstacle: () => (findHelm() ? undefined : missing),
    async run({ place, commands, files, limitMs }, signal) {
      const helm = findHelm();
      if (!helm) throw new Error(missing);
      const contents = { ...files, kubeconfig: await kubeconfig() };
      const home = mkdtempSync(join(tmpdir(), 'trireme-helm-'));
      // A chart's schema can make helm read files. Not `nobody`: other programs run as that user, and could read the credentials.
      const id = process.getuid?.() === 0 ? randomInt(0x7000_0000, 0x7ffe_0000) : undefined;
      const env = {
        ...Object.fromEntries(Object.entries(process.env).filter(([name]) => inherited.test(name))),
        ...{ HOME: home, TMPDIR: home, KUBECONFIG: join(home, 'kubeconfig') },
        ...{ HELM_NAMESPACE: place.namespace, HELM_DRIVER: place.driver },
      };
      try {
        for (const [name, content] of Object.entries(contents))
          writeFileSync(join(home, name), content, { mode: 0o600 });
        if (id) for (const name of [...Object.keys(contents), '.']) chownSync(join(home, name), id, id);
        let output = '';
        for (const args of commands)
          output = await execute(helm, args, { cwd: home, env, uid: id, gid: id, timeout: Math.ceil(limitMs) }, signal);
        return output;
      } finally {
        rmSync(home, { recursive: true, force: true });
      }
    },
  };
}

/** With less than a week left, the certificate would raise the common alert KubeClientCertificateExpiration. */
export async function helmKubeconfig(server: string, secrets: ClusterSecrets, nowMs: number): Promise<string> {
  const { issue, kubeconfig } = await import('@trireme/pki');
  const credentials = await issue(secrets.ca, {
    subject: subjects.helm,
    usages: ['client'],
    nowMs,
    validDays: 8,
  });
  return kubeconfig({ clusterName: 'trireme', userName: 'helm', server, caPem: caBundle(secrets), credentials });
}

function execute(
  helm: string,
  args: readonly string[],
  options: ExecFileOptions,
  signal: CancelSignal,
): Promise<string> {
  return new Promise((resolve, reject) => {
    if (signal.aborted) throw new Error('helm was not started, because this server stops or has lost the lease');
    // helm then marks its revision as failed, so that the next server need not wait.
    const stop = (): void => void child.kill('SIGTERM');
    const child = execFile(
      helm,
      args,
      { ...options, encoding: 'utf8', killSignal: 'SIGKILL' },
      (error, stdout, stderr) => {
        signal.removeEventListener('abort', stop);
        if (!error) return resolve(stdout);
        if (error.code === 'EACCES')
          return reject(new Error(`run ${helm}: every user must be able to run it. Copy it to /usr/local/bin`));
        // `repo update` prints the cause as output. That of other commands can have passwords.
        const printed = `${args[0] === 'repo' ? stdout : ''} ${stderr}`.replaceAll(/\s+/g, ' ').trim().slice(-900);
        reject(new Error(`helm ${args[0]} ended with ${error.signal ?? error.code}: ${printed}`));
      },
    );
    child.stdin?.end();
    signal.addEventListener('abort', stop);
  });
}
