/** The awareness states of editors, as presence. */
import { LatticeError, type Presence, type PresenceEntry } from "@lattice/store";
import { toHexString } from "lib0/buffer";
import { digest } from "lib0/hash/sha256";
import { SetAwarenessRequest, type Audience, type Editor } from "./gen/lattice/yjs/v1/yjs.ts";
import { holdPresence } from "./hold-presence.ts";
import { AWARENESS_BYTES_MAX } from "./limits.ts";
import { checkName } from "./rows.ts";

type Cursor = Pick<SetAwarenessRequest, "name" | "editor">;

export function setAwareness(presence: Presence, request: SetAwarenessRequest): void {
  const { name, client, clock, state, editor } = request;
  checkName(name);
  if (state.length > AWARENESS_BYTES_MAX)
    throw new LatticeError(
      "too-large",
      `an awareness state is over the limit of ${AWARENESS_BYTES_MAX} bytes`,
    );
  if (state !== "" && !isJsonObject(state))
    throw new LatticeError("invalid-argument", "an awareness state must be a JSON object");
  const value = SetAwarenessRequest.toBinary({ name, client, clock, state, editor: "" });
  presence.set(keyOf({ name, editor: editor || String(client) }), state === "" ? undefined : value);
}

/** Returns a function to call when the editor's stream ends. */
export function holdAwareness(presence: Presence, cursor: Cursor): () => void {
  return cursor.editor === "" ? () => undefined : holdPresence(presence, keyOf(cursor));
}

export function audienceOf(presence: Presence, name: string): Audience {
  return { editors: presence.list().flatMap((entry) => editorOf(entry, name) ?? []) };
}

/** Subdocuments have the clientID of their parent, so the name must be part of the key. It can be longer than a key. */
function keyOf({ name, editor }: Cursor): string {
  return toHexString(digest(new TextEncoder().encode(`${name}\0${editor}`)).subarray(0, 16));
}

/** Undefined if the entry is malformed or belongs to another document. */
function editorOf({ author, value }: PresenceEntry, wanted: string): Editor | undefined {
  try {
    const { name, client, clock, state } = SetAwarenessRequest.fromBinary(value);
    return name === wanted && isJsonObject(state) ? { author, client, clock, state } : undefined;
  } catch {
    return undefined;
  }
}

/** False also for text that is not JSON. */
function isJsonObject(text: string): boolean {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === "object" && value !== null && !Array.isArray(value);
  } catch {
    return false;
  }
}
