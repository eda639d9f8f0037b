import { flag, listOf, record, text } from '@trireme/schema/terms';

/**
 * AuthenticationConfiguration of apiserver.config.k8s.io/v1, the file of `--authentication-config`.
 * https://kubernetes.io/docs/reference/access-authn-authz/authentication/#using-authentication-configuration
 */
export interface AuthenticationConfiguration {
  readonly jwt?: readonly JwtAuthenticator[] | undefined;
  /** Absent: as `--anonymous-auth` says. */
  readonly anonymous?: AnonymousAccess | undefined;
}

/** Whether requests without credentials are accepted, and for which paths. Without conditions: for all. */
export interface AnonymousAccess {
  readonly enabled?: boolean;
  readonly conditions?: readonly { readonly path: string }[];
}

/** Accepts the tokens of one issuer. */
export interface JwtAuthenticator {
  readonly issuer: {
    readonly url: string;
    /** Where the discovery document is, if not below `url`. */
    readonly discoveryURL?: string;
    /** PEM certificates. Absent: the CAs of the system. */
    readonly certificateAuthority?: string;
    readonly audiences: readonly string[];
    readonly audienceMatchPolicy?: string;
    readonly egressSelectorType?: string;
  };
  readonly claimValidationRules?: readonly ClaimValidationRule[];
  readonly claimMappings: {
    readonly username: PrefixedClaim;
    readonly groups?: PrefixedClaim;
    readonly uid?: ClaimOrExpression;
    readonly extra?: readonly { readonly key: string; readonly valueExpression: string }[];
  };
  readonly userValidationRules?: readonly ValidationExpression[];
}

export interface ValidationExpression {
  readonly expression?: string;
  readonly message?: string;
}

export interface ClaimValidationRule extends ValidationExpression {
  readonly claim?: string;
  readonly requiredValue?: string;
}

export interface ClaimOrExpression {
  readonly claim?: string;
  readonly expression?: string;
}

export interface PrefixedClaim extends ClaimOrExpression {
  readonly prefix?: string;
}

const claim = record({ claim: text, expression: text });
const prefixedClaim = record({ claim: text, expression: text, prefix: text });

/** The form of the file. `validateAuthentication` checks the content. */
export const authenticationSchema = record({
  apiVersion: text,
  kind: text,
  jwt: listOf(
    record({
      issuer: record({
        url: text,
        discoveryURL: text,
        certificateAuthority: text,
        audiences: listOf(text),
        audienceMatchPolicy: text,
        egressSelectorType: text,
      }),
      claimValidationRules: listOf(record({ claim: text, requiredValue: text, expression: text, message: text })),
      claimMappings: record({
        username: prefixedClaim,
        groups: prefixedClaim,
        uid: claim,
        extra: listOf(record({ key: text, valueExpression: text })),
      }),
      userValidationRules: listOf(record({ expression: text, message: text })),
    }),
  ),
  anonymous: record({ enabled: flag, conditions: listOf(record({ path: text })) }),
});
