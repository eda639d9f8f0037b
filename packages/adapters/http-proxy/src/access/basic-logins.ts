import { createHmac, randomBytes } from 'node:crypto';
import { fitsInHeader } from '@trireme/base';
import type { BasicAuth } from '@trireme/http-routing';
import { limits } from '../limits.ts';

export interface PasswordQuestion {
  /** Each character is a byte. */
  readonly password: string;
  readonly hash: string;
}

/** Resolves with the result of `matchesPassword`, which must run in another thread. */
export type CheckPassword = (question: PasswordQuestion) => Promise<boolean>;

/** Checks the header Authorization. Remembers correct passwords, because browsers send them with each request. */
export class BasicLogins {
  readonly #check: CheckPassword;
  /** Keeps passwords out of the keys of `#known`. */
  readonly #secret = randomBytes(32);
  /** Checks that run or have succeeded. */
  readonly #known = new Map<string, Promise<boolean>>();
  /** The client address of each check that runs. */
  readonly #waiting: string[] = [];

  constructor(check: CheckPassword) {
    this.#check = check;
  }

  /** 'busy': too many checks wait already. */
  async verify({ users }: BasicAuth, authorization: string | undefined, address: string): Promise<boolean | 'busy'> {
    const { name, password } = credentialsOf(authorization);
    if (name === undefined || password === undefined || !fitsInHeader(name) || password.length > limits.passwordBytes)
      return false;
    const userName = Buffer.from(name, 'latin1').toString();
    const hash = users.find((user) => user.name === userName)?.hash;
    if (hash === undefined) return false;
    const key = createHmac('sha256', this.#secret).update(`${hash}:${password}`).digest('base64');
    const known = this.#known.get(key);
    if (known) return await known;
    const own = this.#waiting.filter((each) => each === address).length;
    if (own >= limits.passwordChecksOfClient || this.#waiting.length >= limits.passwordChecks) return 'busy';
    if (this.#known.size >= limits.knownPasswords) this.#known.clear();
    const check = this.#check({ password, hash });
    this.#known.set(key, check);
    this.#waiting.push(address);
    let isCorrect = false;
    try {
      isCorrect = await check;
      return isCorrect;
    } finally {
      this.#waiting.splice(this.#waiting.indexOf(address), 1);
      if (!isCorrect) this.#known.delete(key);
    }
  }
}

/** Each character is a byte. */
export function credentialsOf(authorization: string | undefined) {
  const [, encoded = ''] = /^basic +([\w+/]+=*)$/i.exec(authorization ?? '') ?? [];
  const [, name, password] = /^([^:]*):(.*)$/s.exec(Buffer.from(encoded, 'base64').toString('latin1')) ?? [];
  return { name, password };
}
