/** The presence of apps. Their keys have a prefix, so they differ from those of cursors, which are hex digits. */
import { LatticeError, utf8 } from "@lattice/model";
import type { Presence, QueryContext } from "@lattice/store";
import { holdPresence } from "@lattice/yjs/internal";
import {
  PresenceList,
  type FollowPresenceRequest,
  type Present,
  type SetPresenceRequest,
} from "./gen/lattice/rows/v1/rows.ts";
import { isCanonical, parseJson } from "./json.ts";
import { CLIENT_BYTES_MAX, ENTRY_WEIGHT, PRESENCE_BYTES_MAX, PRESENCE_LIST_BYTES_MAX } from "./limits.ts";
import { byteCount, decodeUtf8 } from "./utf8.ts";

type Context = Pick<QueryContext<unknown>, "presence">;

const PREFIX = "app/";

export function setPresence({ presence }: Context, { client, state }: SetPresenceRequest): object {
  const value = state === "" ? undefined : utf8(JSON.stringify(parseJson(state, "the presence")));
  if (value !== undefined && value.length > PRESENCE_BYTES_MAX)
    throw new LatticeError(
      "too-large",
      `the presence has ${value.length} bytes; at most ${PRESENCE_BYTES_MAX} are allowed`,
    );
  presence.set(keyOf(client), value);
  return {};
}

export async function* followPresence(
  { presence }: Context,
  { client }: FollowPresenceRequest,
  signal: AbortSignal,
): AsyncIterable<PresenceList> {
  const release = client === "" ? undefined : holdPresence(presence, keyOf(client));
  const left = new AbortController();
  try {
    const changes = presence.changes(AbortSignal.any([signal, left.signal]));
    let told = listOf(presence);
    yield told;
    for await (const _change of changes) {
      const list = listOf(presence);
      if (!PresenceList.equals(list, told)) yield (told = list);
    }
  } finally {
    left.abort();
    release?.();
  }
}

function listOf(presence: Presence): PresenceList {
  const clients: Present[] = [];
  let bytes = 0;
  for (const { author, key, value } of presence.list()) {
    if (!key.startsWith(PREFIX)) continue;
    const state = decodeUtf8(value);
    if ((bytes += ENTRY_WEIGHT + byteCount(state)) > PRESENCE_LIST_BYTES_MAX) break;
    if (isCanonical(state)) clients.push({ author, client: key.slice(PREFIX.length), state });
  }
  return { clients };
}

function keyOf(client: string): string {
  if (client !== "" && byteCount(client) <= CLIENT_BYTES_MAX) return PREFIX + client;
  throw new LatticeError("invalid-argument", `the id of a client must have 1 to ${CLIENT_BYTES_MAX} bytes`);
}
