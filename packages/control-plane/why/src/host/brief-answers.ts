import type { ApiObject } from '@trireme/schema';
import { explain } from '../explain.ts';
import type { Finding } from '../finding.ts';
import { createAnswers } from './answers.ts';
import type { ClusterReader } from './cluster-reader.ts';

interface Examined {
  /** Absent if the object was left out. */
  readonly value?: Finding;
  readonly unread: readonly string[];
  readonly unchecked: readonly string[];
}

const mostOfKind = 100;
const maxSchedulingCost = 20_000;
const skipped = `an overview asks the nodes about only ${mostOfKind} working objects of a kind`;

/**
 * Explains objects with a bounded number of requests. After a hundred working objects of a kind, it asks the nodes only about those
 * that look troubled. After a hundred troubled ones, it leaves out the rest of the kind. The answers say so.
 */
export function createBriefAnswers(
  reader: ClusterReader,
  nowMs: number,
  pause?: () => Promise<void>,
): (object: ApiObject) => Promise<Examined> {
  const { get, list, resources, ...ofNodes } = reader;
  const refusal = new Error(skipped);
  const refusing = Object.fromEntries(Object.keys(ofNodes).map((name) => [name, () => Promise.reject(refusal)]));
  const [run, runWithoutNodes] = [createAnswers(reader, pause), createAnswers({ ...reader, ...refusing }, pause)];
  const options = { nowMs, maxSchedulingCost, isScan: true };
  const counts = new Map<string, { working: number; troubled: number }>();
  return async (object) => {
    const count = counts.get(object.kind) ?? { working: 0, troubled: 0 };
    counts.set(object.kind, count);
    if (count.troubled >= mostOfKind)
      return {
        unread: [`further objects of the kind ${object.kind} (${mostOfKind} are in trouble already)`],
        unchecked: [],
      };
    const glance = count.working >= mostOfKind ? await runWithoutNodes(explain(object, options)) : undefined;
    if (glance?.value.state === 'ok') {
      const failed = (all: readonly string[]) => all.filter((each) => !each.includes(skipped));
      const isCut = [...glance.unread, ...glance.unchecked].some((each) => each.includes(skipped));
      const unchecked = [...failed(glance.unchecked), ...(isCut ? [`some logs and ports (${skipped})`] : [])];
      return { value: glance.value, unread: failed(glance.unread), unchecked };
    }
    const answered = await run(explain(object, options));
    count[answered.value.state === 'ok' ? 'working' : 'troubled']++;
    return answered;
  };
}
