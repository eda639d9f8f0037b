import { hashOf } from './immutable-map.ts';

/** A Bloom filter of the values of labels: each sets one of `size` bits. */
export type LabelFilter = bigint;

const size = 512;

export function labelFilterOf(labels: Readonly<Record<string, string>> = {}): LabelFilter {
  return Object.values(labels).reduce((bits, value) => bits | (1n << BigInt(hashOf(value) % size)), 0n);
}

/** False if one of the wanted values is certainly absent. */
export function mayContain(filter: LabelFilter, wanted: LabelFilter): boolean {
  return (filter & wanted) === wanted;
}
