import { answerQuestions } from '@trireme/adapter-system';
import { checkObjectsCommand } from '@trireme/server';
import type { Command } from 'commander';

export function registerCheckObjects(program: Command): void {
  program
    .command(checkObjectsCommand, { hidden: true })
    .description('check objects for another thread of this process')
    .option('--expressions', 'evaluate the expressions of policies instead')
    .action(async ({ expressions }: { readonly expressions?: true }) => {
      const { answerCheck, answerEvaluation } = await import('@trireme/apiserver');
      if (expressions) answerQuestions(answerEvaluation);
      else answerQuestions(answerCheck);
    });
}
