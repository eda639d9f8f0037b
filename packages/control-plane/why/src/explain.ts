import type { ApiObject } from '@trireme/schema';
import { explainDeletion } from './deletion.ts';
import { type Finding, nameOf } from './finding.ts';
import type { ExplainOptions, Inquiry } from './inquiry.ts';
import { type Destination, explainConnection } from './network/connection.ts';
import type { Reading } from './reads.ts';
import { explainerOf } from './registry.ts';

/** Bounds the work for one question. An Ingress can name thousands of Services. */
const maxFollowed = 200;

/**
 * Explains an object of any kind, or with `to` its connection to a destination. The caller performs each read that the generator
 * yields, and continues with the answer.
 */
export function explain(subject: ApiObject, options: ExplainOptions, to?: Destination): Reading<Finding> {
  let followed = 0;
  const keyOf = (object: ApiObject): string => JSON.stringify(nameOf(object));
  const inquiryBelow = (chain: readonly string[], isSubject: boolean): Inquiry => ({
    ...options,
    isSubject,
    *follow(other) {
      if (chain.includes(keyOf(other)) || ++followed > maxFollowed) return [];
      const finding = yield* visit(other, inquiryBelow([...chain, keyOf(other)], false));
      return finding.state === 'ok' ? [] : [finding];
    },
  });
  const visit = (object: ApiObject, inquiry: Inquiry): Reading<Finding> =>
    (object.metadata.deletionTimestamp ? explainDeletion : explainerOf(object))(object, inquiry);
  return to
    ? explainConnection(subject, to, inquiryBelow([], true))
    : visit(subject, inquiryBelow([keyOf(subject)], true));
}
