import { abortError } from "@lattice/rpc/calling";
import type { Opened } from "./calls.ts";
import type { JoinOptions } from "./device.ts";
import { inviteIn } from "./invite-link.ts";
import type { Share } from "./share.ts";
import { showAdvice } from "./show-advice.ts";

/** Joins a store with an invite or a link, and shows the node's warnings on the console. */
export async function joinOver(
  { calls }: Share,
  invite: string,
  { type, name, phrase, onProgress, signal, isForAccount }: JoinOptions<unknown>,
): Promise<Opened> {
  const request = { invite: inviteIn(invite) ?? invite, type: type.type, name, phrase };
  const call = isForAccount ? "joinAccountTeam" : "join";
  for await (const { store, ...progress } of calls.stream(call, request, { signal })) {
    onProgress?.(progress);
    if (store !== undefined) return showAdvice(store);
  }
  throw abortError(signal!);
}
