import { createDeferred, type Deferred, messageOf } from '@trireme/base';
import type { RateLimiter } from '@trireme/http-routing';
import type { CheckPassword } from '../access/basic-logins.ts';
import type { HttpProxy } from '../create-http-proxy.ts';

/** A Worker, or the port to its parent. */
export interface ThreadPort {
  postMessage(message: Message): void;
  on(event: 'message', listener: (message: Message) => void): unknown;
}

/** Served by each additional thread. */
export type WorkerCalls = Omit<HttpProxy, 'logRequests'> & { logRequests(isOn: boolean): void; metricsText(): string };

/** Served by the main thread, which has the state that all threads share. */
export type MainCalls = Pick<RateLimiter, 'leave'> & {
  enter(key: string, limits: Parameters<RateLimiter['enter']>[1]): boolean;
  checkPassword: CheckPassword;
  writeAccessLog(lines: string): void;
};

type Calls = Readonly<Record<string, (...args: never[]) => unknown>>;
type Call<Remote extends Calls> = <Name extends keyof Remote & string>(
  name: Name,
  ...args: Parameters<Remote[Name]>
) => Promise<Awaited<ReturnType<Remote[Name]>>>;
type Message = { readonly id: number } & (
  | { readonly name: string; readonly args: never[] }
  | { readonly result: unknown }
  | { readonly failure: string }
);

/** Serves `own` to the other thread, and returns a function that calls that thread. Calls begin in the order in which they were made. */
export function connectThread<Remote extends Calls>(port: ThreadPort, own: Calls): Call<Remote> {
  const waiting = new Map<number, Deferred<never>>();
  let lastId = 0;
  const send = (message: Message): void => port.postMessage(message);
  const serve = async (id: number, name: string, args: never[]): Promise<void> => {
    try {
      send({ id, result: await own[name]?.(...args) });
    } catch (error) {
      send({ id, failure: messageOf(error) });
    }
  };
  port.on('message', (message: Message) => {
    if ('name' in message) return void serve(message.id, message.name, message.args);
    const answer = waiting.get(message.id);
    waiting.delete(message.id);
    if ('failure' in message) answer?.reject(new Error(message.failure));
    else answer?.resolve(message.result as never);
  });
  return (name, ...args) => {
    const answer = createDeferred<never>();
    waiting.set(++lastId, answer);
    send({ id: lastId, name, args });
    return answer.promise;
  };
}
