import { LatticeError } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import type { Context } from "../line/context.ts";
import { inviteNames } from "../people/invite-names.ts";
import { joinedText, progressText } from "../print/join-progress.ts";
import { storeHex, storeKey } from "../session/store-key.ts";
import { isAtTerminal } from "../terminal/at-terminal.ts";

/** Joins with an invite or a link, shows the progress, and selects the team. */
export async function join(context: Context, request: daemon.JoinStoreRequest): Promise<daemon.Store> {
  const { output, session, signal } = context;
  const client = await context.client();
  const isForPerson = isAtTerminal(context);
  const names = inviteNames(request.token);
  if (names !== "") output.note(`the invite says that it is ${names}`);
  let last = "";
  let joined: daemon.JoinProgress | undefined;
  for await (const progress of client.node.joinTeam(request, { signal })) {
    if (progress.store !== undefined) joined = progress;
    const text = progressText(progress);
    // A terminal shows each stage in its progress line instead.
    if (text !== "" && text !== last && !isForPerson) output.note(text);
    if (text !== "") context.progress(`join: ${text}`);
    last = text;
  }
  const store = joined?.store;
  if (store === undefined) throw new LatticeError("internal", "the node joined, but returned no store");
  if (isForPerson) output.note(joinedText(store));
  for (const text of joined?.warnings ?? []) output.warn(text);
  session.select(store);
  if (session.options.mode !== "script") session.options.files.writeLastStore(storeHex(store));
  const printsId = session.options.mode === "one-shot" && !isForPerson;
  output.show("Store", store, () => (printsId ? [storeKey(store)] : []));
  return store;
}
