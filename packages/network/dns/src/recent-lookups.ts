import { type Episode, extendEpisode, type Lookup } from '@trireme/telemetry';

const maxClients = 512;
const maxNames = 48;

type Names = Map<string, { readonly code: string; readonly episode: Episode }>;

/** The latest answer for the names that each client has asked last. */
export function createRecentLookups() {
  const clients = new Map<string, Names>();
  return {
    add(client: string, name: string, code: string, nowMs: number): void {
      const names: Names = clients.get(client) ?? new Map();
      const before = names.get(name);
      const episode = extendEpisode(before?.code === code ? before.episode : undefined, nowMs);
      setNewest(names, name, { code, episode }, maxNames);
      setNewest(clients, client, names, maxClients);
    },
    of: (client: string): readonly Lookup[] =>
      [...(clients.get(client) ?? [])].map(([name, { code, episode }]) => ({ name, code, ...episode })),
  };
}

function setNewest<T>(map: Map<string, T>, key: string, value: T, maxSize: number): void {
  map.delete(key);
  if (map.set(key, value).size > maxSize) map.delete(map.keys().next().value ?? '');
}
