import { labelValueErrors, qualifiedNameErrors } from '@trireme/api-machinery';
import { forbiddenLabelChanges } from '@trireme/rules/nodes';
import type { Taint } from '@trireme/schema/types/core/v1';
import { type Command, InvalidArgumentError } from 'commander';
import { integerIn } from '../options/index.ts';

type Labels = Readonly<Record<string, string>>;

const effects = ['NoSchedule', 'PreferNoSchedule', 'NoExecute'] as const;

/** The kubelet's flags for its Node, and k3s's names for two of them. */
export function withRegistration(command: Command): Command {
  return command
    .option(
      '--node-labels <pairs>',
      'labels of the node, set at each start: disk=ssd,topology.kubernetes.io/zone=a',
      labels,
    )
    .option('--node-label <pair>', 'as --node-labels; repeatable', labels)
    .option(
      '--register-with-taints <taints>',
      'taints that the node has when it joins: gpu=true:NoSchedule,edge:NoExecute',
      taints,
    )
    .option('--node-taint <taint>', 'as --register-with-taints; repeatable', taints)
    .option(
      '--max-pods <number>',
      'the most pods of the node; its range must have as many addresses (default: 110)',
      integerIn(1, 65_535),
    );
}

function labels(text: string, before: Labels = {}): Labels {
  const given = Object.fromEntries(itemsOf(text).map((item) => pairOf(item, 'label')));
  const [forbidden] = forbiddenLabelChanges(given);
  if (forbidden === undefined) return { ...before, ...given };
  throw new InvalidArgumentError(
    `A node may not give itself the label ${forbidden}. Use a name outside kubernetes.io and k8s.io, or below node.kubernetes.io, or let an administrator run kubectl label node.`,
  );
}

function taints(text: string, before: readonly Taint[] = []): readonly Taint[] {
  const given = itemsOf(text).map((item): Taint => {
    const [pair = '', name, ...more] = item.split(':');
    const effect = effects.find((each) => each === name);
    if (!effect || more.length > 0)
      throw new InvalidArgumentError(
        `"${item}" is not a taint. Write KEY=VALUE:EFFECT or KEY:EFFECT, with ${effects.join(', ')} as the effect.`,
      );
    const [key, value] = pairOf(pair, 'taint');
    return { key, ...(value && { value }), effect };
  });
  return [...before, ...given];
}

function pairOf(item: string, what: string): readonly [string, string] {
  const [key = '', ...rest] = item.split('=').map((part) => part.trim());
  const value = rest.join('=');
  const [problem] = [...qualifiedNameErrors(key), ...labelValueErrors(value)];
  if (problem === undefined) return [key, value];
  throw new InvalidArgumentError(`The ${what} "${item}" is invalid: ${problem}.`);
}

function itemsOf(text: string): readonly string[] {
  return text
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '');
}
