import type { LabelSelector } from '@trireme/api-machinery';
import type { Scale } from '@trireme/schema/types/autoscaling/v1';
import type { HorizontalPodAutoscaler } from '@trireme/schema/types/autoscaling/v2';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { ApiAnswer } from '../controller.ts';
import type { KindReference } from '../resource-names.ts';
import type { Report } from './report.ts';
import type { ScalingHistory } from './scaling-history.ts';

/** One comparison of an autoscaler's metrics with their targets. */
export interface Sync {
  readonly autoscaler: HorizontalPodAutoscaler;
  readonly namespace: string;
  readonly nowMs: number;
  readonly report: Report;
  /** The pods of the namespace that match. */
  readonly pods: (selector: LabelSelector) => readonly Pod[];
  readonly memory: Memory;
}

/** The memory of the controller about one autoscaler. */
export interface Memory {
  history(currentReplicas: number): ScalingHistory;
  remember(history: ScalingHistory): void;
  /** Notes the selector, and returns the names of all autoscalers that select one of the pods. */
  selecting(selector: string, pods: readonly Pod[]): readonly string[];
}

/** The workload, and the answers of discovery about it and about metrics. */
export interface ScaleTarget {
  /** Of the subresource `scale`. */
  readonly path: string;
  readonly scale: Scale;
  readonly currentReplicas: number;
  readonly discovered: (reference: KindReference) => ApiAnswer | undefined;
  readonly customGroup: ApiAnswer | undefined;
}
