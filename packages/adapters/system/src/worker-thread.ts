import { parentPort, Worker } from 'node:worker_threads';
import { CodedError, createDeferred, type Deferred, messageOf } from '@trireme/base';

/** A thread costs some memory, so it ends after this time without work. */
const idleMs = 60_000;

interface Asked<Question> {
  readonly id: number;
  readonly question: Question;
}

type Answered<Answer> = { readonly id: number } & ({ readonly answer: Answer } | { readonly failure: string });

export interface WorkerOptions {
  /** The file that this process runs. */
  readonly program: string;
  /** The command that calls `answerQuestions`. */
  readonly argv: readonly string[];
  /** For errors: 'hash passwords'. */
  readonly purpose: string;
}

/** Returns a function that asks a thread of its own, so that long work does not keep the main thread from heartbeats. */
export function askWorker<Question, Answer>({
  program,
  argv,
  purpose,
}: WorkerOptions): (question: Question) => Promise<Answer> {
  const waiting = new Map<number, Deferred<Answer>>();
  let lastId = 0;
  let worker: Worker | undefined;
  let idle: NodeJS.Timeout | undefined;

  const end = (failure: string): void => {
    worker = undefined;
    for (const answer of waiting.values()) answer.reject(new CodedError('unavailable', `${purpose}: ${failure}`));
    waiting.clear();
  };
  const start = (): Worker => {
    const started = new Worker(program, { argv: [...argv] });
    started.unref();
    started.on('message', (answered: Answered<Answer>) => {
      const answer = waiting.get(answered.id);
      waiting.delete(answered.id);
      if ('answer' in answered) answer?.resolve(answered.answer);
      else answer?.reject(new CodedError('failed', `${purpose}: ${answered.failure}`));
      if (waiting.size > 0) return;
      idle = setTimeout(() => {
        // A thread takes a moment to end, and would lose the next question.
        worker = undefined;
        void started.terminate();
      }, idleMs);
      idle.unref();
    });
    started.on('error', (error: unknown) => end(`the thread has failed: ${messageOf(error)}`));
    started.on('exit', () => {
      if (worker === started) end('the thread has ended');
    });
    return started;
  };
  return async (question) => {
    clearTimeout(idle);
    worker ??= start();
    const id = ++lastId;
    const answer = createDeferred<Answer>();
    waiting.set(id, answer);
    worker.postMessage({ id, question } satisfies Asked<Question>);
    return await answer.promise;
  };
}

/** Answers the questions of the thread that started this one. */
export function answerQuestions<Question, Answer>(answerTo: (question: Question) => Answer): void {
  const port = parentPort;
  if (!port) throw new CodedError('no-parent', 'answer questions: only another thread of trireme runs this command');
  port.on('message', ({ id, question }: Asked<Question>) => {
    let answered: Answered<Answer>;
    try {
      answered = { id, answer: answerTo(question) };
    } catch (error) {
      answered = { id, failure: messageOf(error) };
    }
    port.postMessage(answered);
  });
}
