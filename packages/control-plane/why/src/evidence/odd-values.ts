import type { Container } from '@trireme/schema/types/core/v1';
import type { OddVariable } from '@trireme/telemetry';
import { type Finding, failing } from '../finding.ts';
import { isLookupError } from '../network/addresses-in.ts';
import { ownEvidence, type PodContainer } from '../pod/pod-container.ts';
import { variablesOf } from '../pod/settings.ts';
import type { Reading } from '../reads.ts';
import { present, titleOf } from '../wording.ts';

const flaws: Readonly<Record<OddVariable['flaw'], readonly [text: string, next: string]>> = {
  newline: ['ends in a newline', 'Store the value without it. Files, echo without -n, and "|" in YAML add a newline.'],
  space: ['begins or ends with a space', 'Store the value without the space.'],
  quotes: ['has quotes as a part of the text', 'Remove the inner quotes. --from-env-file keeps those of its file.'],
  base64: [
    'looks like base64, so it was encoded once too often',
    'Encode a value once for "data" of a Secret, and not at all for "stringData".',
  ],
  'url-password': [
    'is no valid URL, because its password has an unescaped special character',
    'Percent-encode the password, or pass it in a variable of its own.',
  ],
  unexpanded: [
    'names another variable, which was not expanded',
    'Kubernetes expands only $(NAME), only in "env", "command" and "args", and only with variables that are defined above.',
  ],
};

export const isLoginError = (line: string): boolean =>
  /authentication (fail|required)|auth fail|access denied for|(invalid|wrong|incorrect|bad) (password|credentials|token|api.key)|WRONGPASS|NOAUTH|no password supplied|\bunauthorized\b|(error|status|code):? 401\b/i.test(
    line,
  );

/** The variables with a flaw that fits the error in the line. */
export function* oddValues(container: PodContainer, line: string): Reading<readonly Finding[]> {
  const { pod, spec } = container;
  const fits = ({ name, flaw }: OddVariable): boolean => {
    if (line.split(/\W+/).includes(name)) return true;
    if (flaw === 'url-password')
      return isLookupError(line) || isLoginError(line) || /\bur[li]\b|invalid|pars(e|ing)/i.test(line);
    if (flaw === 'unexpanded' && /\$[({]?[A-Z]/.test(line)) return true;
    if (isLoginError(line) || /header/i.test(line)) return /PASS|PWD|USER|AUTH|TOKEN|KEY|SECRET|UR[LI]|DSN/i.test(name);
    return (isLookupError(line) || /\bur[li]\b/i.test(line)) && /HOST|ADDR|SERVER|ENDPOINT|UR[LI]|DSN/i.test(name);
  };
  return ((yield* ownEvidence(container))?.oddVariables ?? []).filter(fits).map(({ name, flaw }) => {
    const [text, next] = flaws[flaw];
    return failing(pod, 'ValueMalformed', `gets a value for ${name} that ${text}`, {
      // Some programs decode or expand values themselves.
      isGuess: flaw === 'base64' || flaw === 'unexpanded',
      details: originOf(spec, name, flaw),
      next,
    });
  });
}

function originOf({ env = [] }: Container, name: string, flaw: OddVariable['flaw']): readonly string[] {
  const at = env.findLastIndex((each) => each.name === name);
  const { value = '', valueFrom: { secretKeyRef, configMapKeyRef } = {} } = env[at] ?? {};
  const ref = secretKeyRef ?? configMapKeyRef;
  const [reference, other] = (flaw === 'unexpanded' && /\$[({]?([A-Z_]\w+)[)}]?/.exec(value)) || [];
  const defined = env.findIndex((each) => each.name === other);
  const cause = !reference?.startsWith('$(')
    ? `only the form $(${other}) is expanded`
    : defined > at
      ? `"env" defines ${other} only after ${name}`
      : `${other} is not defined`;
  return present(
    at < 0 && 'it comes from "envFrom"',
    ref && `it is the key "${ref.key}" of ${secretKeyRef ? 'secret' : 'configmap'}/${ref.name}`,
    reference && `it has ${reference}, but ${cause}`,
  );
}

/** Oddities of the variables, for trouble that no rule explains. */
export function* variableNotes(container: PodContainer): Reading<readonly string[]> {
  const { pod, spec } = container;
  const { env = [] } = spec;
  const shared = env.length > 0 ? yield* variablesOf(pod, { ...spec, env: [] }) : [];
  return present(
    ...((yield* ownEvidence(container))?.oddVariables ?? []).map(
      ({ name, flaw }) => `the value of ${name} ${flaws[flaw][0]}`,
    ),
    ...env.map(
      ({ name }, at) =>
        env.findIndex((each) => each.name === name) < at && `"env" has ${name} twice, and the last one counts`,
    ),
    ...shared.map(
      ({ name, value, source }) =>
        source &&
        env.some((each) => each.name === name && each.value !== value) &&
        `${name} in "env" overrides that of ${titleOf(source.map)}`,
    ),
  ).slice(0, 4);
}
