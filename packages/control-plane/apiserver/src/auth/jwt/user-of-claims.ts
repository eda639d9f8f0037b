import { getOwn, type JsonObject, type JsonValue, messageOf } from '@trireme/base';
import { toJson } from '@trireme/cel';
import type { UserInfo } from '../user-info.ts';
import type { ClaimOrExpression, JwtAuthenticator, ValidationExpression } from './authentication-configuration.ts';
import { compileOn } from './claim-expressions.ts';

/** Maps the claims of a verified token to a user. Throws an error in upstream's words if a claim is missing or a rule fails. */
export type ClaimMapper = (claims: JsonObject) => UserInfo;

/** Compiles the mappings and rules of a valid configuration. */
export function createClaimMapper(authenticator: JwtAuthenticator): ClaimMapper {
  const { claimMappings, claimValidationRules = [], userValidationRules = [] } = authenticator;
  const { username, groups, uid, extra = [] } = claimMappings;
  const nameOf = readerOf(username, 'username');
  const groupsOf = groups && readerOf(groups, 'group');
  const uidOf = uid && readerOf(uid, 'uid');
  const extras = extra.map(({ key, valueExpression }) => ({
    key,
    read: readerOf({ expression: valueExpression }, 'extra'),
  }));
  const claimRules = compileRules('claims', claimValidationRules);
  const userRules = compileRules('user', userValidationRules);
  return (claims) => {
    const user = {
      name: readName(username, nameOf(claims), claims),
      groups: groupsOf ? readList(groups, groupsOf(claims), 'group') : [],
      ...(uidOf && { uid: readText(uid, uidOf(claims), 'uid') }),
      extra: {
        ...credentialOf(claims),
        ...Object.fromEntries(
          extras
            .map((each) => [each.key, readList({ expression: each.key }, each.read(claims), 'extra')] as const)
            .filter(([, values]) => values.length > 0),
        ),
      },
    };
    for (const { claim, requiredValue = '' } of claimValidationRules)
      if (claim) requireClaim(claims, claim, requiredValue);
    claimRules(claims, 'claim validation expression');
    const { name, ...rest } = user;
    userRules({ username: name, uid: '', ...rest }, 'user info validation rule');
    return user;
  };
}

type Read = (claims: JsonObject) => JsonValue | undefined;

/** Undefined for an absent claim. */
function readerOf({ claim = '', expression = '' }: ClaimOrExpression, what: string): Read {
  if (expression === '') return (claims) => getOwn(claims, claim);
  const evaluate = evaluatorOf('claims', expression);
  return (claims) => {
    try {
      return evaluate(claims);
    } catch (error) {
      throw new Error(`oidc: error evaluating ${what} claim expression: ${messageOf(error)}`);
    }
  };
}

function evaluatorOf(variable: 'claims' | 'user', expression: string): (value: JsonObject) => JsonValue {
  const compiled = compileOn(variable, expression);
  return (value) => {
    if ('error' in compiled) throw new Error(compiled.error);
    const result = compiled.program.evaluate({ [variable]: value });
    if ('error' in result) throw new Error(`expression '${expression}' resulted in error: ${result.error.message}`);
    return toJson(result.value) as JsonValue;
  };
}

function readName(
  { claim = '', expression, prefix = '' }: PrefixedName,
  value: JsonValue | undefined,
  claims: JsonObject,
): string {
  if (expression) {
    if (typeof value !== 'string')
      throw new Error(
        'oidc: error evaluating username claim expression: username claim expression must return a string',
      );
    if (value === '') throw new Error('oidc: empty username via CEL expression is not allowed');
    return value;
  }
  const name = readText({ claim }, value, 'username');
  if (claim === 'email' && 'email_verified' in claims && claims.email_verified !== true)
    throw new Error('oidc: email not verified');
  return prefix + name;
}

type PrefixedName = ClaimOrExpression & { readonly prefix?: string };

function readText({ claim, expression }: ClaimOrExpression, value: JsonValue | undefined, what: string): string {
  if (typeof value === 'string') return value;
  if (expression)
    throw new Error(`oidc: error evaluating ${what} claim expression: ${what} claim expression must return a string`);
  const why = value === undefined ? 'claim not present' : 'it is not a string';
  throw new Error(`oidc: parse ${what} claims "${claim}": ${why}`);
}

/** One text, or a list of texts. An absent claim is an empty list. */
function readList(
  { claim, expression, prefix = '' }: PrefixedName,
  value: JsonValue | undefined,
  what: string,
): readonly string[] {
  const items = typeof value === 'string' ? [value] : (value ?? []);
  if (Array.isArray(items) && items.every((item) => typeof item === 'string')) {
    return expression ? items.filter((item) => item !== '') : items.map((item) => prefix + item);
  }
  if (!expression) throw new Error(`oidc: parse groups claim "${claim}": it is not a string or a list of strings`);
  throw new Error(
    `oidc: error evaluating ${what} claim expression: expression must return a string or a list of strings`,
  );
}

function credentialOf({ jti }: JsonObject): Readonly<Record<string, readonly string[]>> {
  return typeof jti === 'string' && jti !== '' ? { 'authentication.kubernetes.io/credential-id': [`JTI=${jti}`] } : {};
}

function requireClaim(claims: JsonObject, claim: string, wanted: string): void {
  const value = getOwn(claims, claim);
  if (value === undefined) throw new Error(`oidc: required claim ${claim} not present in ID token`);
  if (value === wanted) return;
  const got = typeof value === 'string' ? value : JSON.stringify(value);
  throw new Error(`oidc: required claim ${claim} value does not match. Got = ${got}, want = ${wanted}`);
}

function compileRules(
  variable: 'claims' | 'user',
  rules: readonly ValidationExpression[],
): (value: JsonObject, what: string) => void {
  const compiled = rules.flatMap(({ expression = '', message = '' }) =>
    expression === '' ? [] : [{ expression, message, evaluate: evaluatorOf(variable, expression) }],
  );
  return (value, what) => {
    for (const { expression, message, evaluate } of compiled) {
      let problem: string | undefined;
      try {
        if (evaluate(value) !== true) problem = `validation expression '${expression}' failed: ${message}`;
      } catch (error) {
        problem = messageOf(error);
      }
      if (problem !== undefined) throw new Error(`oidc: error evaluating ${what}: ${problem}`);
    }
  };
}
