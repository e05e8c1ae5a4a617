/** Brings back an account and its teams with the phrase (accounts.md). */
import { advice, coded, codeIn, LatticeError, reason, reasonOf, say, type Reason } from "@lattice/model";
import { encodeStoreLink } from "@lattice/systemstore";
import { RETIRED_NOTICE_MS } from "../../../limits.ts";
import type { JoinChoices } from "../joining/joining.ts";
import { keysOfPhrase } from "../people/phrase/phrase.ts";
import { enterAccount } from "./enter-account.ts";
import { awaitReceipts } from "./sources/holders.ts";
import { sourcesOfAccount } from "./sources/whom-to-ask.ts";
import type { TeamFailure } from "./team-entry.ts";
import type { AccountTasks } from "./background/account-tasks.ts";

export interface RecoveryRequest extends Pick<JoinChoices, "name" | "force" | "signal"> {
  readonly phrase: string;
  /** An address or a token of a keeper, or an address or a link of another device. A node that has the account, or has imported it, needs none. */
  readonly keeper?: string | undefined;
}

/** Enters the account with its phrase, and then each team that it has ever listed. Returns those that have failed. */
export async function recover(
  tasks: AccountTasks,
  { phrase, keeper, ...choices }: RecoveryRequest,
): Promise<TeamFailure[]> {
  const { own, entry } = tasks.parts;
  const { hash, body, signature } = own.genesisOf(phrase);
  const losses = new Map<string, Reason>();
  const onLoss = (warning: Reason): void => void losses.set(say(warning), warning);
  entry.recoveryCount += 1;
  try {
    const copy = own.ports.catalog.byGenesis(hash)?.store;
    // A join with the phrase may have entered it like any other store.
    if (copy !== undefined && own.isActive(copy)) await own.inTurn(() => own.choose(hash));
    if (copy === undefined || copy !== own.root || own.ending !== undefined || copy.gate.find("locked")) {
      const members = await sourcesOfAccount(own, copy, { keeper, ...choices });
      const token = encodeStoreLink({ genesis: { body, signature: signature! }, members });
      await enterAccount(tasks, { genesisHash: hash, token }, { ...choices, phrase, onLoss }).catch(
        blameKeeper,
      );
    }
    await own.ports.people.usePhrase(keysOfPhrase(phrase).publicKey);
    await own.confirmPhrase(phrase);
    await own.ports.custody.catchUp(own.open(), choices.signal ?? new AbortController().signal);
    const failures = await entry.enterAll({ ...choices, phrase, onLoss });
    const roots = own.writable ? [own.writable, ...own.teams()] : [];
    const lines = await own.ports.retirements.makeRoom(roots, { ...choices, phrase });
    entry.notices = {
      lines: [...losses.values(), ...lines],
      untilMs: own.ports.clock.now() + RETIRED_NOTICE_MS,
    };
    await tasks.settle(...own.teams());
    await awaitReceipts(own);
    return failures;
  } finally {
    entry.recoveryCount -= 1;
  }
}

export function blameKeeper(cause: unknown): never {
  if (codeIn(reasonOf(cause))?.code === "nobody-reachable")
    throw new LatticeError("unavailable", coded("keeper-unreachable", {}, reasonOf(cause)), { cause });
  if (codeIn(reasonOf(cause))?.code === "keeper-restored")
    throw new LatticeError("not-found", reasonOf(cause), { cause });
  if (LatticeError.from(cause).code !== "invite-invalid") throw cause;
  const text = reason`the keeper or device has no account with this phrase: check the phrase, or try another device of yours or the keeper of another team; if a team has no keeper or another one, get its link from a member and ${advice("join-team", "join")} with it and the phrase, which brings back the team but no private tables, and then ${advice("save-account", "save the account")}`;
  throw new LatticeError("not-found", coded("account-not-found", {}, text), { cause });
}
