/** The steps of `collectStatus` that need no `Target`, for the simulation. */

export { askNodes } from '../ask-nodes.ts';
export type { ClusterFacts, Judgement, MemberStatus } from '../cluster-status.ts';
export { healthOf } from '../member-health.ts';
export { parseScrape } from '../scrape.ts';
export { judge } from './judge.ts';
