import type { Time, Timer } from '@trireme/ports';
import type { EventLoop } from '@trireme/testkit';

/**
 * The clock of one machine. It runs at its own rate, its wall time can jump, and its processes can be suspended as by
 * SIGSTOP. Callbacks that fall due meanwhile run late and in order.
 */
export interface MachineClock {
  readonly rate: number;
  readonly paused: boolean;
  pause(): void;
  resume(): void;
  jumpWall(byMs: number): void;
  /** Runs the action now, or when the machine resumes. */
  run(action: () => void): void;
  /** The time for one process. Its timers end with it. */
  timeOf(isAlive: () => boolean): Time;
  /** A timer of the machine itself. It waits while the machine is suspended, and survives its processes. */
  after(delayMs: number, callback: () => void): Timer;
}

export interface MachineClockOptions {
  /** Seconds of this clock for each second of the simulation. */
  readonly rate: number;
  readonly startMs: number;
  /** Called before each event on this machine. */
  readonly ran: () => void;
}

export function createMachineClock(loop: EventLoop, { rate, startMs, ran }: MachineClockOptions): MachineClock {
  let skewMs = 0;
  let paused = false;
  let late: (() => void)[] = [];
  const run = (action: () => void): void => {
    if (paused) late.push(action);
    else {
      ran();
      action();
    }
  };
  const monotonic = (): number => startMs + loop.monotonic() * rate;
  return {
    rate,
    get paused() {
      return paused;
    },
    pause() {
      paused = true;
    },
    resume() {
      paused = false;
      const due = late;
      late = [];
      // Each in an event of its own, as a process finds them one after another in its queue.
      for (const action of due) loop.after(0, () => run(action));
    },
    jumpWall(byMs) {
      skewMs += byMs;
    },
    run,
    after: (delayMs, callback) => loop.after(delayMs, () => run(callback)),
    timeOf: (isAlive) => ({
      now: () => loop.now() + skewMs,
      monotonic,
      after(delayMs, callback) {
        let cancelled = false;
        const fire = (): void => {
          if (!cancelled && isAlive()) callback();
        };
        const timer = loop.after(delayMs / rate, () => run(fire));
        return {
          cancel() {
            cancelled = true;
            timer.cancel();
          },
        };
      },
    }),
  };
}
