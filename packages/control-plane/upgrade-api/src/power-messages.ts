/** The machine of a member or node, as that part sees it. */
export interface MachineState {
  /** The kernel chooses a new one at each boot. */
  readonly bootId: string;
  /** Why the part takes no `PowerOrder`. Continues "the member" or "the node". */
  readonly obstacle?: string | undefined;
  /** The part has taken a `PowerOrder`. */
  readonly isStopping: boolean;
}

/** Whether the system asks for a reboot. A text says why that is unknown. */
export interface RebootNeed {
  readonly isNeeded: boolean | string;
}

/** Holds for one boot and is not stored, so a repeated or late order has no effect. */
export interface PowerOrder {
  /** Of the goal. */
  readonly id: string;
  /** 'stop': only the node stops, with its pods, until the next boot. */
  readonly type: 'reboot' | 'poweroff' | 'stop';
  readonly bootId: string;
}

/** On a Node: the id of the last `PowerOrder` for which the agent has stopped its pods. */
export const stoppedAnnotation = 'trireme.dev/stopped-for';

/** One boot of a machine. It has a member, a node or both. */
export interface Machine {
  readonly name: string;
  readonly bootId: string;
  /** The ids of its parts. */
  readonly member?: string | undefined;
  readonly node?: string | undefined;
}

/** A reboot or shutdown that the operator asked for. */
export interface PowerGoal {
  readonly id: string;
  readonly type: 'reboot' | 'shutdown';
  /** The same for commands that ask for the same. */
  readonly wish: string;
  /** In order. The driver's machine is the last, or none of them. */
  readonly machines: readonly Machine[];
  readonly drains: boolean;
  /** For each step of a machine. */
  readonly timeoutMs: number;
  /** The names of nodes whose health does not count. */
  readonly without?: readonly string[] | undefined;
  /** The id of an earlier run that has stopped without ending. */
  readonly replaces?: string | undefined;
}
