import { answerQuestions } from '@trireme/adapter-system';
import { passwordsCommand } from '@trireme/etcd-server';
import type { Command } from 'commander';

export function registerPasswords(store: Command): void {
  store
    .command(passwordsCommand, { hidden: true })
    .description('hash passwords for another thread of this process')
    .action(async () => {
      const { answerPassword } = await import('@trireme/etcd-server/passwords');
      answerQuestions(answerPassword);
    });
}
