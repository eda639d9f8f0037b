import { askWorker } from '@trireme/adapter-system';
import { fromUtf8, utf8 } from '@trireme/base';
import type { Passwords } from '@trireme/etcd-api';
import { type PasswordQuestion, passwordsCommand } from './password-question.ts';

/** Hashes passwords in a thread of its own: a hash takes a tenth of a second or more. `program`: the file that this process runs. */
export function createWorkerPasswords(program: string, cost: number): Passwords {
  const argv = ['store', passwordsCommand];
  const ask = askWorker<PasswordQuestion, string | boolean>({ program, argv, purpose: 'hash a password' });
  return {
    hash: async (password) => utf8(String(await ask({ type: 'hash', password, cost }))),
    matches: async (password, hash) => (await ask({ type: 'compare', password, hash: fromUtf8(hash) })) === true,
  };
}
