import { type Check, findingsOf } from './finding.ts';

export const checkIdentities: Check = ({ members, machineProblems = [] }) => {
  const { warning } = findingsOf('member');
  const copies = new Map(members.flatMap(({ health }) => health?.copies ?? []).map((each) => [each.name, each]));
  return [
    ...machineProblems.flatMap(warning),
    ...[...copies.values()].flatMap(({ name, addresses }) =>
      warning(
        `The member ${name} runs twice, at ${addresses}: one machine has a copy of the other's disk, and writes can be lost. Switch both off, and run: ./trireme member remove ${name}. Then let one join again with the first line of ./trireme token`,
      ),
    ),
  ];
};
