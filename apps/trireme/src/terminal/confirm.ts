import { createInterface } from 'node:readline/promises';

/** Asks a question whose default is no. Without a terminal, and after Ctrl-C, the answer is no. */
export async function confirm(question: string): Promise<boolean> {
  return /^y(es)?$/i.test(await ask(`${question} [y/N]`));
}

/** Without a terminal, and after Ctrl-C, the answer is empty. */
export async function ask(question: string): Promise<string> {
  if (!process.stdin.isTTY) return '';
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    return (await terminal.question(`${question} `).catch(() => '')).trim();
  } finally {
    terminal.close();
  }
}
