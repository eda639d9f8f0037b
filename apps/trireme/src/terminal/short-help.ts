import { type Command, Help } from 'commander';

/** A longer flag gets a line of its own. */
const widestTerm = 28;

/**
 * Lets `--help` show only the `common` flags, and adds `--help-all` for all flags in their groups. The other flags are not hidden, so
 * completion and suggestions know them.
 */
export function withShortHelp(command: Command, common: readonly string[]): Command {
  const shown = [...common, '--help-all'];
  const short: Partial<Help> = {
    visibleOptions: ({ options }) => shown.flatMap((flag) => options.filter(({ long }) => long === flag)),
    groupItems: (_, visible) => new Map(visible.length > 0 ? [['Options:', visible]] : []),
  };
  const long: Partial<Help> = {
    padWidth: () => widestTerm,
    formatItem(term, width, description, help) {
      const item = (first: string): string => Help.prototype.formatItem.call(help, first, width, description, help);
      return term.length > width ? `  ${term}\n${item('')}` : item(term);
    },
  };
  let layout = short;
  return command
    .option('--help-all', 'show all options')
    .on('option:help-all', () => {
      layout = long;
      command.help();
    })
    .configureHelp({
      ...command.configureHelp(),
      formatHelp: (each, help) => Help.prototype.formatHelp.call(help, each, Object.assign(help, layout)),
    });
}
