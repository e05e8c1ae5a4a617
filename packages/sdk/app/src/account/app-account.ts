import type { AccountStatus } from "@lattice/handle";
import { liveOf } from "@lattice/store/live";
import { derived } from "../reading/derived.ts";
import { Watched } from "../reading/watched.ts";
import { afterWrites } from "../writing/after-writes.ts";
import { heldEdits } from "../writing/held-edits.ts";
import type { WithAccount } from "./account.ts";
import { accountCalls, type AccountPlace } from "./account-calls.ts";

type Calls = ReturnType<typeof accountCalls>;

/** The calls of an account, together with its live values. */
export function appAccount(place: AccountPlace): WithAccount & Pick<Calls, "firstTeam"> {
  const { watch, joinAccount, recover, firstTeam, ...methods } = accountCalls(place);
  const status = new Watched<AccountStatus>({
    empty: {
      state: "none",
      name: "",
      isPhraseSaved: false,
      passkeyCount: 0,
      isSaved: false,
      teams: [],
      devices: [],
      problems: [],
    },
    async *stream(signal) {
      afterWrites.add(onWrite);
      signal.addEventListener("abort", () => afterWrites.delete(onWrite));
      yield* watch(signal);
    },
    closed: new AbortController().signal,
  });
  /** The node reports a write a moment later, and a program may ask at once. */
  function onWrite(id: string): void {
    const { value } = status.read();
    if (value.isSaved || value.teams.some((team) => team.id === id && team.isSaved))
      status.refresh(withUnsaved(value, [id]));
  }
  const shown = derived([status, heldEdits], () => withUnsaved(status.read().value, heldEdits.teamIds()));
  const part = <Name extends keyof AccountStatus>(name: Name) =>
    liveOf(derived([shown], () => shown.read().value[name]));
  return {
    account: { ...methods, status: liveOf(shown), isSaved: part("isSaved") },
    teams: part("teams"),
    joinAccount,
    recover,
    firstTeam,
  };
}

function withUnsaved(status: AccountStatus, ids: readonly string[]): AccountStatus {
  if (ids.length === 0) return status;
  const teams = status.teams.map((team) => (ids.includes(team.id) ? { ...team, isSaved: false } : team));
  return { ...status, isSaved: false, teams };
}
