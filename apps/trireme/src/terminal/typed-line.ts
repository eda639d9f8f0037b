import { quote } from '../commands/completion/shell-text.ts';

/** The arguments of this process as the user can type them again, but without a token. */
export function typedLine(argv: readonly string[]): string {
  return argv
    .map((word, at) => (argv[at - 1] === '--token' ? 'TOKEN' : word.replace(/^--token=.*/s, '--token=TOKEN')))
    .slice(2)
    .map((word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : quote(word)))
    .join(' ');
}
