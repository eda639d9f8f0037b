import { randomUUID } from 'node:crypto';
import type { Socket } from 'node:net';
import { podOf } from '../load/api-requests.ts';

export interface FloorWork {
  readonly clients: number;
  readonly requestBytes: number;
  readonly answerBytes: number;
  /** Written with a sync, by this server and by two followers. */
  readonly storedBytes?: number | undefined;
  /** One server without followers, which gets one request a second. */
  readonly isAtRest?: boolean;
  readonly parsesPod?: boolean;
  /** Compressed for each request. */
  readonly listedPods?: number;
  /** One client asks, and all get the answer. */
  readonly answersAll?: boolean;
}

export interface FloorPlan extends FloorWork {
  readonly port: number;
  readonly followers: readonly number[];
  readonly logFile: string;
  readonly caFile: string;
  readonly cert: string;
  readonly key: string;
}

/** JSON of about 7 kB: copies of a pod stand for its defaults and its managedFields. */
export function samplePod(index: number): string {
  return JSON.stringify([randomUUID(), ...Array.from({ length: 4 }, () => podOf(`pod-${index}`))]);
}

export function onMessages(socket: Socket, sizeBytes: number, listener: () => void): void {
  let received = 0;
  socket.on('error', () => undefined);
  socket.on('data', ({ length }) => {
    for (received += length; received >= sizeBytes; received -= sizeBytes) listener();
  });
}
