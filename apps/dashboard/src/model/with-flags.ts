import { quoted } from './format.ts';

/** Adds the flags that name a cluster to each command of a text. */
export const withFlags = (text: string, flags: readonly string[]): string =>
  text.replace(/(?<=^(?:\w+=\w+ )?|[|&;] )(?:kubectl|helm|(?:\.\/)?trireme .*?(?= [>|&]|$))/gm, (command) =>
    [
      command,
      ...flags.map((flag) => quoted(command === 'helm' && flag === '--context' ? '--kube-context' : flag)),
    ].join(' '),
  );
