import type { Pod } from '@trireme/schema/types/core/v1';
import { nodeOfPod } from '../store/node-of-pod.ts';
import type { ObjectFeed } from '../store/object-feed.ts';

/** An index of pods by node. */
export interface NodePods {
  of(nodeName: string): Iterable<Pod>;
}

const pods = { group: '', resource: 'pods' };

export function createNodePods(feed: ObjectFeed): NodePods {
  return {
    *of(nodeName) {
      if (nodeName === '') return;
      for (const { object } of feed.cache(pods).listBy(nodeOfPod, nodeName)) yield object as Pod;
    },
  };
}
