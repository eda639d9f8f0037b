import type { Container } from '@trireme/schema/types/core/v1';

/** For `sh -c sleep 60`, where the shell takes the later items for its own arguments, and for syntax of a shell without one. */
export function shellAdvice({ command = [], args = [] }: Pick<Container, 'command' | 'args'>): string | undefined {
  const words = [...command, ...args];
  const [shell = '', flag, script = '', ...rest] = words;
  if (/sh$/.test(shell) && flag === '-c' && rest.length > 0 && !/\$[@*\d]/.test(script))
    return 'sh -c runs only the one item that follows it. Write the whole command line as that item.';
  const syntax = words.find((word) => /^(&&|\|\|?|>>?|;)$|\$\{?[A-Z_]{2}/.test(word));
  if (syntax === undefined || command.length === 0 || words.some((word) => /^-\w*c$/.test(word))) return undefined;
  return 'No shell reads the command, so $NAME, && and | are plain text. Write $(NAME) for a variable, or run the line with sh -c.';
}
