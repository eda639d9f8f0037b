import type { Clock, HttpResponse } from '@trireme/ports';
import { respondText } from '../request/respond.ts';
import type { ActiveRequest, FairFlowControl } from './fair-flow-control.ts';

type Row = readonly (string | number | boolean)[];

const root = '/debug/api_priority_and_fairness/';

/** Serves the state of priority and fairness as upstream's tables. Only administrators may read these paths. */
export function createFlowControlDumps(
  control: FairFlowControl,
  clock: Clock,
): { serve(path: string, query: URLSearchParams): Promise<HttpResponse | undefined> } {
  return {
    async serve(path, query) {
      if (!path.startsWith(root)) return undefined;
      switch (path.slice(root.length)) {
        case 'dump_priority_levels':
          return respondText(200, tableText([levelHeads, ...levelRows(control)]));
        case 'dump_queues':
          return respondText(200, tableText([queueHeads, ...queueRows(control)]));
        case 'dump_requests': {
          const hasDetails = (query.get('includeRequestDetails') ?? '') !== '';
          const wallOffsetMs = clock.now() - clock.monotonic();
          const rows = [...control.active.values()].map((request) => [
            ...requestRow(request, wallOffsetMs),
            ...(hasDetails ? detailsOf(request) : []),
          ]);
          return respondText(200, tableText([[...requestHeads, ...(hasDetails ? detailHeads : [])], ...rows]));
        }
        default:
          return undefined;
      }
    },
  };
}

const levelHeads: Row = [
  'PriorityLevelName',
  'ActiveQueues',
  'IsIdle',
  'IsQuiescing',
  'WaitingRequests',
  'ExecutingRequests',
  'DispatchedRequests',
  'RejectedRequests',
  'TimedoutRequests',
  'CancelledRequests',
];

function levelRows({ levels }: FairFlowControl): readonly Row[] {
  return [...levels.all]
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    .map(({ name, queues, isEnding, outcomes }) => [
      name,
      queues.queues.filter(({ waiting }) => waiting.length > 0).length,
      queues.waiting + queues.executing === 0,
      isEnding,
      queues.waiting,
      queues.executing,
      outcomes.dispatched,
      outcomes.rejected,
      // Upstream counts all requests that left their queue unserved as cancelled.
      0,
      outcomes.cancelled,
    ]);
}

const queueHeads: Row = [
  'PriorityLevelName',
  'Index',
  'PendingRequests',
  'ExecutingRequests',
  'SeatsInUse',
  'NextDispatchR',
  'InitialSeatsSum',
  'MaxSeatsSum',
  'TotalWorkSum',
];

function queueRows({ levels }: FairFlowControl): readonly Row[] {
  return [...levels.all].flatMap(({ name, queues }) =>
    queues.queues.map(({ index, waiting, executing, seatsInUse, nextStart, waitingWork }) => [
      name,
      index,
      waiting.length,
      executing,
      seatsInUse,
      seatSeconds(nextStart),
      waiting.reduce((sum, { work }) => sum + work.seats, 0),
      waiting.reduce((sum, { work }) => sum + Math.max(work.seats, work.seatsAfter), 0),
      seatSeconds(waitingWork),
    ]),
  );
}

const requestHeads: Row = [
  'PriorityLevelName',
  'FlowSchemaName',
  'QueueIndex',
  'RequestIndexInQueue',
  'FlowDistingsher',
  'ArriveTime',
  'InitialSeats',
  'FinalSeats',
  'AdditionalLatency',
  'StartTime',
];

/** The index in the queue is -1 for a running request. */
function requestRow({ flow, ticket }: ActiveRequest, wallOffsetMs: number): Row {
  const { work, queue, arrivedMs, startedMs } = ticket;
  return [
    flow.level.name,
    flow.schema.metadata.name ?? '',
    queue?.index ?? -1,
    queue?.waiting.indexOf(ticket) ?? -1,
    flow.distinguisher,
    new Date(arrivedMs + wallOffsetMs).toISOString(),
    work.seats,
    work.seatsAfter,
    work.afterMs === 0 ? '0s' : `${work.afterMs}ms`,
    startedMs === undefined ? '0001-01-01T00:00:00Z' : new Date(startedMs + wallOffsetMs).toISOString(),
  ];
}

const detailHeads: Row = ['UserName', 'Verb', 'APIPath', 'Namespace', 'Name', 'APIVersion', 'Resource', 'SubResource'];

function detailsOf({ entry: { user, info } }: ActiveRequest): Row {
  const apiVersion = info.group === '' ? info.version : `${info.group}/${info.version}`;
  return [user.name, info.verb, info.path, info.namespace, info.name, apiVersion, info.resource, info.subresource];
}

const seatSeconds = (seatMs: number): string => `${(seatMs / 1000).toFixed(8)}ss`;

/** Columns end with a comma and are filled with spaces, at least to eight characters. */
function tableText(rows: readonly Row[]): string {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(8, ...rows.map((row) => String(row[column]).length + 2)));
  const lines = rows.map((row) =>
    row.map((cell, i) => (i < row.length - 1 ? `${cell},`.padEnd(widths[i] ?? 0) : String(cell))).join(''),
  );
  return `${lines.join('\n')}\n`;
}
