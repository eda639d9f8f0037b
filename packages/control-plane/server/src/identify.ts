import { join } from 'node:path';
import { checkRanges, dnsOrdinal, serviceAddress, systemCiphers } from '@trireme/adapter-system';
import type { ClusterSettings, MemberRecord } from '@trireme/membership';
import {
  type CertificateDeps,
  type ChangeableSecrets,
  identify as identifyMember,
  type SharedSecrets,
} from '@trireme/membership/host';
import { certificateFiles, connectToMembers, readToken, systemPki } from '@trireme/membership/node';
import type { Kv, World } from '@trireme/ports';
import { drawMemberId } from '@trireme/store';
import { newestFormat } from '@trireme/upgrade-api';
import { memberFiles } from './member/data-directory.ts';
import type { ServerOptions } from './server-options.ts';
import { agreeOnSettings, beginSettings, type SettingsAgreement, settingsOffer } from './settings/agree-on-settings.ts';

export interface Identity {
  readonly record: MemberRecord;
  readonly held: ChangeableSecrets;
  readonly settings: SettingsAgreement;
  readonly certificates: CertificateDeps;
  /** The secrets as all members share them through this store. */
  sharedIn(kv: Kv): SharedSecrets;
}

/** Finds out which member this is. `own`: the name and the peer URL that this machine has now. */
export async function identify(
  { time, random, logger }: World,
  options: ServerOptions,
  own: { readonly name: string; readonly peerUrl: string },
): Promise<Identity> {
  const pki = systemPki;
  const { record, held } = await identifyMember(
    {
      time,
      random,
      logger,
      pki,
      files: memberFiles(options.dataDir),
      connect: connectToMembers,
      format: newestFormat,
      drawMemberId: () => drawMemberId(random),
    },
    {
      ...own,
      join: options.join,
      usesEtcd: options.etcdServers && true,
      joinTimeoutMs: options.joinTimeout,
      readToken: (options.tokenFile ?? options.token) ? () => readToken(options) : undefined,
      virtualAddress: options.virtualAddress,
      settings: () => settingsOfFlags(options),
      sharedSettings: settingsOffer(options),
      onNewMember: (cluster) => beginSettings(options, cluster),
    },
  );
  return {
    record,
    held,
    settings: agreeOnSettings(options, record),
    certificates: { time, logger, pki, files: certificateFiles(join(options.dataDir, 'pki')), held },
    sharedIn: (kv) => ({ kv, held, cipher: systemCiphers.aesGcm, random }),
  };
}

function settingsOfFlags({ clusterName, podCidr, serviceCidr, clusterDomain, egress }: ServerOptions): ClusterSettings {
  checkRanges(podCidr, serviceCidr);
  const dnsAddress = serviceAddress(serviceCidr, dnsOrdinal);
  return { clusterName, network: { podCidr, serviceCidr, clusterDomain, dnsAddress, ...(egress ? { egress } : {}) } };
}
