/**
 * The methods with which an app shows who is online and where: `SetPresence` and `FollowPresence`.
 *
 * *Presence* is a store's short-lived values, which members pass on but do not write to the log. Each *client* of an
 * app, such as a tab, has one value of JSON. The cursors in rich texts are presence too, under keys of hex digits. The
 * keys of clients have a prefix, so that the two cannot be confused.
 */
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

const KEY_PREFIX = "app/";

/** An empty `state` ends the client's value. */
export function setPresence({ presence }: Context, { client, state }: SetPresenceRequest): object {
  // Readers accept only canonical JSON, which is what `JSON.stringify` writes.
  const value = state === "" ? undefined : utf8(JSON.stringify(parseJson(state, "the presence")));
  if (value !== undefined && value.length > PRESENCE_BYTES_MAX)
    throw new LatticeError(
      "too-large",
      `the presence has ${value.length} bytes; at most ${PRESENCE_BYTES_MAX} are allowed`,
    );
  presence.set(keyOf(client), value);
  return {};
}

/**
 * Sends the values of all clients, and again whenever they change. If the caller names its own `client`, that client's
 * value ends with the last stream that names it. So a tab that closes or crashes disappears without a further call.
 */
export async function* followPresence(
  { presence }: Context,
  { client }: FollowPresenceRequest,
  signal: AbortSignal,
): AsyncIterable<PresenceList> {
  const release = client === "" ? undefined : holdPresence(presence, keyOf(client));
  // The caller may stop without aborting `signal`, even before the loop. This controller then ends the subscription.
  const subscription = new AbortController();
  try {
    // Subscribing comes before the first list, so that no change is missed.
    const changes = presence.changes(AbortSignal.any([signal, subscription.signal]));
    let lastSent = listOf(presence);
    yield lastSent;
    for await (const _change of changes) {
      // A change of a cursor, for example, leaves the list as it is.
      const list = listOf(presence);
      if (PresenceList.equals(list, lastSent)) continue;
      lastSent = list;
      yield list;
    }
  } finally {
    subscription.abort();
    release?.();
  }
}

/**
 * The list must fit into one event, so it silently leaves out the clients beyond the limit. Invalid values count
 * towards that too.
 */
function listOf(presence: Presence): PresenceList {
  const clients: Present[] = [];
  let bytes = 0;
  for (const { author, key, value } of presence.list()) {
    if (!key.startsWith(KEY_PREFIX)) continue;
    const state = decodeUtf8(value);
    // `ENTRY_WEIGHT` is an allowance for the author and the id of the client.
    bytes += ENTRY_WEIGHT + byteCount(state);
    if (bytes > PRESENCE_LIST_BYTES_MAX) break;
    // Another member can send any bytes.
    if (isCanonical(state)) clients.push({ author, client: key.slice(KEY_PREFIX.length), state });
  }
  return { clients };
}

function keyOf(client: string): string {
  if (client !== "" && byteCount(client) <= CLIENT_BYTES_MAX) return KEY_PREFIX + client;
  throw new LatticeError("invalid-argument", `the id of a client must have 1 to ${CLIENT_BYTES_MAX} bytes`);
}
