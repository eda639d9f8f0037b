import { cpSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { isPeerListening } from '@trireme/adapter-peer';
import {
  createSystemRandom,
  createSystemTime,
  moveDurably,
  namesIn,
  pathsIn,
  syncDirectory,
  systemCiphers,
  timeInName,
} from '@trireme/adapter-system';
import { clusterKeyName } from '@trireme/apiserver';
import { CodedError, emptyBytes, fromBase64, messageOf } from '@trireme/base';
import { revisionIn, withMemberData, writeStoreRecord } from '@trireme/etcd-server';
import {
  clearNextStart,
  readMemberRecord,
  readSecrets,
  writeMemberRecord,
  writeNextStart,
  writeSecrets,
} from '@trireme/membership/node';
import { inspectDirectory, markRecovered, setAside } from '@trireme/server';
import type { Target } from '@trireme/target';
import type { RestorePorts } from './engine/engine.ts';
import type { Destination, FileStep, Names } from './engine/restore-request.ts';

export const askMs = 3000;

export const names: Names = {
  ofKey: (key) => clusterKeyName(systemCiphers, fromBase64(key) ?? emptyBytes),
  ofTime: timeInName,
};

/** The ports of the engine on this machine. */
export function machinePorts(): RestorePorts {
  return {
    clock: createSystemTime(),
    random: createSystemRandom(),
    hostName: hostname().toLowerCase(),
    names,
    inspect: async (directory) => ({
      ...(await inspectDirectory(directory)),
      directory,
      isEmpty: namesIn(directory).length === 0,
      record: readMemberRecord(directory),
      secrets: readSecrets(join(directory, 'pki')),
    }),
    revisionIn,
    withData(place, use) {
      mkdirSync(dirname(place.state), { recursive: true, mode: 0o700 });
      return withMemberData(place, use);
    },
    isListening: (ca, id, peerUrl) => isPeerListening(ca, id, peerUrl, askMs),
    change,
  };
}

export function destinationOf({ name, directory = '', members, keeper }: Target): Destination {
  if (!keeper) return { type: 'server', directory };
  return { type: 'cluster', name, members, network: keeper.network, hasEncryptionFile: keeper.hasEncryptionFile };
}

/** A running server has locked its data, which the engine notices. A keeper could start one at any time. */
export function whileStopped<T>(target: Target | undefined, command: string, work: () => Promise<T>): Promise<T> {
  return target?.keeper ? target.keeper.whileStopped(command, work) : work();
}

function change(step: FileStep): unknown {
  switch (step.type) {
    case 'remove':
      return rmSync(step.path, { recursive: true, force: true });
    case 'rename':
      renameSync(step.from, step.to);
      return syncDirectory(dirname(step.to));
    case 'copy':
      return keepCopy(step.from, step.to);
    case 'set-aside':
      return setAside(step.directory, step.prefix, step.nowMs, step);
    case 'install':
      // File by file, because log and state can be mount points.
      for (const path of pathsIn(step.from).flatMap(pathsIn))
        moveDurably(path, join(step.to, relative(step.from, path)));
      return;
    case 'note':
      return step.note ? writeNextStart(step.directory, step.note) : clearNextStart(step.directory);
    case 'secrets':
      return writeSecrets(join(step.directory, 'pki'), step.secrets);
    case 'record':
      writeMemberRecord(step.directory, step.record);
      return markRecovered(step.directory);
    case 'store-record':
      return writeStoreRecord(step.directory, { formatVersion: 1, joined: false, ...step.record });
  }
}

function keepCopy(from: string, to: string): void {
  try {
    for (const name of ['member.json', 'pki', 'log', 'state'].filter((each) => existsSync(join(from, each))))
      cpSync(join(from, name), join(to, name), { recursive: true });
    // The recovery rewrites the original, so the copy must be on the disk first.
    for (const path of [...readdirSync(to, { recursive: true, encoding: 'utf8' }), '.', '..'])
      syncDirectory(join(to, path));
  } catch (cause) {
    rmSync(to, { recursive: true, force: true });
    throw new CodedError('cannot-write', `keep a copy of the data: ${messageOf(cause)}. Nothing was changed`, {
      cause,
    });
  }
}
