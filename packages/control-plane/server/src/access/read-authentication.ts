import { readUserText } from '@trireme/adapter-terminal';
import { fieldErrorMessage } from '@trireme/api-machinery';
import {
  type AuthenticationConfiguration,
  type AuthenticationSettings,
  authenticationSchema,
  validateAuthentication,
} from '@trireme/apiserver';
import { CodedError } from '@trireme/base';
import { defaults } from '@trireme/settings';
import type { AccessOptions } from '../server-options.ts';
import { readConfiguration } from './read-configuration.ts';

/** The issuer of service account tokens. No other issuer may have its URL. */
const ownIssuers = ['https://kubernetes.default.svc.cluster.local'];

/** Load balancers and monitoring need no credentials for these. kube-apiserver accepts anonymous requests for all paths. */
const publicPaths = ['/healthz', '/livez', '/readyz', '/version'];
/** `kubeadm join` reads it before it trusts the server with its token. RBAC must allow that too. */
const clusterInfoPath = '/api/v1/namespaces/kube-public/configmaps/cluster-info';

/** The settings of the flags and of the files that they name. */
export function readAuthentication(options: AccessOptions): AuthenticationSettings {
  const { authenticationConfig, anonymousAuth } = options;
  const hasOidc = Object.keys(options).some((name) => name.startsWith('oidc'));
  const paths = options.enableBootstrapTokenAuth === 'true' ? [...publicPaths, clusterInfoPath] : publicPaths;
  const publicAccess = { enabled: true, conditions: paths.map((path) => ({ path })) };
  const anonymous = { anonymous: anonymousAuth === undefined ? publicAccess : { enabled: anonymousAuth === 'true' } };
  if (authenticationConfig === undefined) return { ...(hasOidc && oidcSettings(options)), ...anonymous };
  if (hasOidc) throw refused('authentication-config file and oidc-* flags are mutually exclusive');
  const configuration = readConfiguration<AuthenticationConfiguration>(authenticationConfig, {
    kind: 'AuthenticationConfiguration',
    schema: authenticationSchema,
    validate: (content) => validateAuthentication(content, ownIssuers),
  });
  if (configuration.anonymous && anonymousAuth !== undefined) {
    throw refused(
      '--anonymous-auth flag cannot be set when anonymous field is configured in authentication configuration file',
    );
  }
  return { ...anonymous, ...configuration };
}

function oidcSettings(options: AccessOptions): AuthenticationSettings {
  const all = { ...defaults, ...options };
  const { oidcIssuerUrl: url, oidcClientId: clientId, oidcCaFile: caFile, oidcUsernameClaim: claim } = all;
  const { oidcGroupsClaim: groups, oidcGroupsPrefix = '', oidcRequiredClaim = [], oidcSigningAlgs } = all;
  if (!url || !clientId)
    throw refused('oidc-issuer-url and oidc-client-id must be specified together when any oidc-* flags are set');
  const jwt = [
    {
      issuer: { url, audiences: [clientId], ...(caFile && { certificateAuthority: readUserText(caFile) }) },
      claimMappings: {
        username: { claim, prefix: usernamePrefix(options.oidcUsernamePrefix, claim, url) },
        ...(groups && { groups: { claim: groups, prefix: oidcGroupsPrefix } }),
      },
      claimValidationRules: oidcRequiredClaim.map((pair) => {
        const at = pair.indexOf('=');
        return { claim: pair.slice(0, at), requiredValue: pair.slice(at + 1) };
      }),
    },
  ];
  const errors = validateAuthentication({ jwt }, ownIssuers);
  if (errors.length > 0) throw refused(errors.map(fieldErrorMessage).join('; '));
  return { jwt, signingAlgorithms: oidcSigningAlgs.split(',') };
}

/** Names that are unique only at their issuer get its URL, so that they cannot match other users. */
function usernamePrefix(given: string | undefined, claim: string, issuer: string): string {
  if (given === '-') return '';
  return given ?? (claim === 'email' ? '' : `${issuer}#`);
}

function refused(problem: string): Error {
  return new CodedError('invalid-authentication-flags', `authenticate users: ${problem}`);
}
