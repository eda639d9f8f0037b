import type { Blame } from '@trireme/blame';
import { RequestError, send } from './request.ts';

/** The host searches for the write behind the trouble of the object at `path`. */
export async function askBlame(path: string, onStep: (step: string) => void, signal: AbortSignal): Promise<Blame> {
  const headers = { 'content-type': 'application/json' };
  const { body } = await send(`./blame${path}`, { method: 'POST', headers, signal });
  const reader = body?.pipeThrough(new TextDecoderStream()).getReader();
  for (let unfinished = ''; ; ) {
    const piece = (await reader?.read())?.value;
    if (piece === undefined) throw new RequestError(0, 'The connection was lost.');
    const lines = (unfinished + piece).split('\n');
    unfinished = lines.pop() ?? '';
    for (const line of lines) {
      const item = JSON.parse(line) as { step: string } | { blame: Blame } | { problem: string };
      if ('blame' in item) return item.blame;
      if ('problem' in item) throw new RequestError(502, item.problem);
      onStep(item.step);
    }
  }
}
