/** Chooses the call for what the user has pasted, and reports each like a join. */
import { tokenKind } from "@lattice/model/internal/pasted";
import { daemon } from "@lattice/proto";
import { lattice } from "../connection/lattice.ts";

export function isAccountLink(token: string): boolean {
  return tokenKind(token) === "account";
}

export async function* joinSteps(
  request: { readonly token: string; readonly phrase: string | undefined },
  options: { readonly signal: AbortSignal },
): AsyncIterable<daemon.JoinProgress> {
  const { node } = lattice;
  const { token, phrase } = request;
  const kind = tokenKind(token);
  if (phrase !== undefined && kind !== "invite" && kind !== "link") {
    const { failures, account } = await node.recoverAccount({ phrase, keeper: token }, options);
    return yield done(failures.length > 0 ? failures : account!.warnings);
  }
  if (isAccountLink(token)) {
    const { done: isDone, account } = await node.joinAccount({ link: token }, options);
    return yield done(
      isDone ? [] : [...account!.warnings, "the rest follows when your other device is online"],
    );
  }
  const [{ storeCount, person }, { state }] = await Promise.all([
    node.getStatus({}, options),
    node.getAccount({}, options),
  ]);
  // A device that has begun without an account goes on without one.
  const isFirst = storeCount === 0 && person?.hasPhrase !== true;
  yield* (isFirst || state === "active" ? node.joinTeam : node.join)(request, options);
}

function done(warnings: string[]): daemon.JoinProgress {
  return daemon.JoinProgress.create({ stage: daemon.JoinProgress_Stage.DONE, warnings });
}
