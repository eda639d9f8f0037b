import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { CodedError, hasCode, messageOf } from '@trireme/base';
import { BadRequest } from '@trireme/membership';
import { json, type MemberRequest, readJson, text } from '@trireme/membership/host';
import type { HttpHandler, HttpRequest, HttpResponse, Logger, Time } from '@trireme/ports';
import { type Order, type PartPlace, upgradePath, upgradePaths } from '../messages.ts';
import type { PowerOrder } from '../power-messages.ts';
import type { MachinePower } from './machine-power.ts';
import { readPartState, startJob, thisNodeJs, upgradeFiles } from './part-files.ts';

export const checksumHeader = 'x-trireme-sha256';
/** Several times the size of a program. */
const largestArchiveBytes = 2 ** 30;

interface PartDeps {
  readonly time: Time;
  readonly power: MachinePower;
}

/** Answers an administrator's request for this member or node itself. */
export async function answerPartRequest(
  { time, power }: PartDeps,
  place: PartPlace,
  request: HttpRequest & Pick<MemberRequest, 'note'>,
): Promise<HttpResponse> {
  switch (`${request.method} ${request.path}`) {
    case `GET ${upgradePath}`:
      return json({ ...readPartState(place.directory), nodeJs: thisNodeJs, machine: await power.state() });
    case `GET ${upgradePaths.machine}`:
      return json(await power.need());
    case `POST ${upgradePaths.machine}`: {
      const order = await readJson<PowerOrder>(request);
      request.note({ step: order.type, boot: order.bootId });
      if (readPartState(place.directory).job?.state === 'running')
        throw new CodedError('busy', `${order.type}: a step of an upgrade runs here`);
      await power.obey(order);
      return json({});
    }
    case `PUT ${upgradePaths.program}`:
    case `PUT ${upgradePaths.nodeJs}`: {
      const { archive, nodeJs } = upgradeFiles(place.directory);
      request.note({ sha256: request.headers[checksumHeader] });
      await receiveFile(request.path === upgradePaths.program ? archive : nodeJs, request);
      return json({});
    }
    case `POST ${upgradePath}`: {
      const order = await readJson<Order>(request);
      const { id, type, version, timeoutMs } = order;
      if (
        typeof id !== 'string' ||
        typeof version !== 'string' ||
        !(timeoutMs > 0) ||
        !['prepare', 'switch', 'revert'].includes(type)
      )
        throw new BadRequest(
          'upgrade: an order needs an id, a version, timeoutMs, and the type prepare, switch or revert',
        );
      request.note({ step: type, version });
      startJob(time, place, order);
      return json({});
    }
    default:
      return text(404, `no ${request.method} ${request.path}`);
  }
}

/** Adds the routes of an upgrade to a kubelet. The certificate with which members proxy users' requests does not open them. */
export function withUpgradeRoutes(
  { logger, ...deps }: PartDeps & { readonly logger: Logger },
  directory: string,
  next: HttpHandler,
): HttpHandler {
  return async (request, peer) => {
    if (!request.path.startsWith(upgradePath)) return next(request, peer);
    if (!peer.certificate?.organizations.includes('system:masters'))
      return text(403, 'only administrators may upgrade or reboot a node');
    const note: MemberRequest['note'] = (facts) =>
      logger.log('info', 'request of an upgrade', { ...facts, from: peer.address });
    return answerPartRequest(deps, { role: 'node', directory }, { ...request, note }).catch((error) =>
      text(error instanceof BadRequest ? 400 : hasCode(error, 'busy') ? 409 : 503, messageOf(error)),
    );
  };
}

/** The file appears only if it is whole. */
async function receiveFile(target: string, { headers, body = new Uint8Array() }: HttpRequest): Promise<void> {
  mkdirSync(dirname(target), { recursive: true, mode: 0o700 });
  const own = mkdtempSync(`${target}.`);
  const unfinished = join(own, 'part');
  const file = await open(unfinished, 'wx', 0o600);
  try {
    const hash = createHash('sha256');
    let sizeBytes = 0;
    for await (const piece of body instanceof Uint8Array ? [body] : body) {
      sizeBytes += piece.length;
      if (sizeBytes > largestArchiveBytes) throw new BadRequest('receive the program: it is larger than 1 GiB');
      hash.update(piece);
      await file.appendFile(piece);
    }
    const found = hash.digest('hex');
    if (found !== headers[checksumHeader])
      throw new BadRequest(
        `receive the program: its SHA-256 is ${found}, which differs from ${checksumHeader}. Send it again`,
      );
    await file.sync();
    renameSync(unfinished, target);
  } finally {
    await file.close();
    rmSync(own, { recursive: true });
  }
}
