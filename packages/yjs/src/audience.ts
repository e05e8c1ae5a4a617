/** The awareness states of editors, as presence. */
import { LatticeError, type Presence, type PresenceEntry } from "@lattice/store";
import { SetAwarenessRequest, type Audience, type Editor } from "./gen/lattice/yjs/v1/yjs.ts";
import { checkName } from "./rows.ts";

export function setAwareness(presence: Presence, request: SetAwarenessRequest): void {
  const { name, client, state } = request;
  checkName(name);
  if (state !== "" && !isJsonObject(state))
    throw new LatticeError("invalid-argument", "an awareness state must be a JSON object");
  presence.set(String(client), state === "" ? undefined : SetAwarenessRequest.toBinary(request));
}

export function audienceOf(presence: Presence, name: string): Audience {
  return { editors: presence.list().flatMap((entry) => editorOf(entry, name) ?? []) };
}

function editorOf({ author, value }: PresenceEntry, wanted: string): Editor | undefined {
  try {
    const { name, client, clock, state } = SetAwarenessRequest.fromBinary(value);
    return name === wanted && isJsonObject(state) ? { author, client, clock, state } : undefined;
  } catch {
    return undefined;
  }
}

function isJsonObject(text: string): boolean {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === "object" && value !== null && !Array.isArray(value);
  } catch {
    return false;
  }
}
