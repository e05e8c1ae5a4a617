/**
 * The first step of a device's move to another account, while it is still in the old one (accounts.md). A move takes
 * along only what is on this device. So this step fetches the teams and private files, and then asks `checkMove`. A
 * *renewal* is a move that only replaces the phrase. It does not require the old one, which may be lost.
 */
import type { Store } from "@lattice/kernel";
import { hasCircles } from "@lattice/keyring";
import { advice, coded, LatticeError, reason, type Reason } from "@lattice/model";
import { findActor } from "../../people/actor.ts";
import { keysOfPhrase } from "../../people/phrase/phrase.ts";
import { canRecoverWith } from "../../people/add-phrase.ts";
import { isPhraseKeyOf } from "../account-genesis.ts";
import type { AccountTasks } from "../background/account-tasks.ts";
import { FOUNDING_KEY_COUNT, type OwnAccount } from "../own-account.ts";
import { wrongPhrase } from "../phrase-errors.ts";
import { missingTeams } from "../teams/team-copies.ts";
import { seniorPhrase } from "./former-phrases.ts";
import { circlesNotMoved, lostCircles } from "./lost-circles.ts";
import { mayMerge } from "./merge-persons.ts";
import { checkMove, mayLackData, maySkipSync } from "./move-checks.ts";
import type { KeeperAnswer, MoveFacts, SyncFacts } from "./move-checks.ts";
import { MOVE_UNFINISHED } from "./move-findings.ts";
import type { MoveOrRenewal } from "./move-request.ts";
import { fetchPrivateFiles } from "./private-tables.ts";

/** Returns a warning for each team that stays behind. */
export async function prepareMove(tasks: AccountTasks, request: MoveOrRenewal): Promise<Reason[]> {
  const { own, joiner } = tasks.parts;
  const { phrase, force = false, isRenewal = false, signal } = request;
  // The node keeps the record of only one move, so an earlier one must finish first.
  if (own.isMoving) throw new LatticeError("failed-precondition", MOVE_UNFINISHED);
  const account = own.rootOrThrow();
  const oldPhrase = request.oldPhrase ?? own.phrase.unsaved;
  if (oldPhrase !== undefined) assertOldPhrase(account, oldPhrase);

  // Only the account's sync must succeed, because the move deletes that copy. The teams stay, and can sync later.
  const [isAccountSynced] = await Promise.all(
    [account, ...own.teams()].map((root) => own.ports.custody.catchUp(root, signal)),
  );
  // The background task `writes` lists the teams that this device has just entered, and `fetches` gets those that it
  // lacks. `runAfresh` also resets the pause between retries, because a fetch may work after the sync.
  await tasks.writes.run();
  await tasks.fetches.runAfresh();
  // With the old phrase, this device admits itself to the teams that it still lacks. A failure only causes a warning.
  if (oldPhrase !== undefined) await joiner.enterAll({ phrase: oldPhrase, signal }, missingTeams(own));

  // No sync is needed if the account has ended or never had another device. Without a keeper, one may never succeed.
  const isCurrent = isAccountSynced || maySkipSync(syncFactsOf(own, account));
  const hasAllFiles = await fetchPrivateFiles(own, account, signal);
  const verdict = checkMove({
    isCurrent,
    hasAllFiles,
    hasOldPhrase: oldPhrase !== undefined,
    newPhrase: phrase === undefined ? "not-given" : coverageOf(own, phrase),
    isRenewal,
    force,
  });
  if (verdict === "may-lack-data") throw mayLackData(keeperAnswers(own, account));
  // A key can remove only younger keys, so a phrase that enters a team now could not remove this device after a theft.
  if (verdict === "needs-old-phrase") throw needsOldPhrase();
  // This verdict comes only with both phrases.
  if (verdict === "check-circles") await assertKeepsCircles(own, { phrase: phrase!, oldPhrase: oldPhrase! });
  return missingTeams(own).map(({ name }) => teamStaysBehind(name));
}

function assertOldPhrase(account: Store, oldPhrase: string): void {
  if (isPhraseKeyOf(account, keysOfPhrase(oldPhrase).publicKey)) return;
  throw wrongPhrase("the old phrase is wrong: give that of the account that this device leaves");
}

function syncFactsOf(own: OwnAccount, account: Store): SyncFacts {
  return {
    // A new account has two keys: its phrase's and its first device's. A former device counts too, because it may have
    // written before it has gone.
    hasOtherDevices: account.system.allKeys().length !== FOUNDING_KEY_COUNT,
    hasEnded: own.whyEnded !== undefined,
    hasKeeper: own.ports.membership.keepersOf(account).length > 0,
  };
}

/** The move needs no old phrase if this device's person has the new one in all its teams already. */
function coverageOf(own: OwnAccount, newPhrase: string): MoveFacts["newPhrase"] {
  const { publicKey } = keysOfPhrase(newPhrase);
  return own.teams().every((root) => canRecoverWith(root, publicKey)) ? "in-all-teams" : "not-in-all-teams";
}

function needsOldPhrase(): LatticeError {
  const text = reason`only the phrase of its present account can remove this device from its teams: ${advice("give-former-phrase", "give that phrase too")}, or ${advice("force", "force it")} if it is lost`;
  return new LatticeError("permission-denied", coded("old-phrase-needed", {}, text));
}

/**
 * Throws if the move would take the user out of a *circle*: a group of persons in a team, whose data only they can
 * read. A user who has joined a team from both accounts is two persons there. The move takes this device from its
 * person, the `source`, to the other, the `target`, if `mayMerge` allows that. The source's circles do not follow it.
 */
async function assertKeepsCircles(
  own: OwnAccount,
  { phrase, oldPhrase }: { readonly phrase: string; readonly oldPhrase: string },
): Promise<void> {
  for (const root of own.teams().filter(hasCircles)) {
    const target = findActor(root, phrase, own.ports.clock);
    const oldestPhraseInTeam = seniorPhrase(own.notes, root, oldPhrase);
    const source = findActor(root, oldestPhraseInTeam, own.ports.clock);
    if (!target || !source || !mayMerge(root, { source, target })) continue;
    const losses = await lostCircles(root, target.key);
    if (!losses) continue;
    const text = reason`${losses}: export your data first, and then ${advice("force", "force it")}`;
    throw new LatticeError("failed-precondition", circlesNotMoved(root, text));
  }
}

function keeperAnswers({ ports: { membership, connector } }: OwnAccount, account: Store): KeeperAnswer[] {
  return membership.keepersOf(account).map((keeper) => {
    if (connector.session(account, keeper)?.isLive === true) return "connected";
    return connector.refusalCode(account, keeper) === undefined ? "silent" : "refused";
  });
}

function teamStaysBehind(team: string): Reason {
  const text = `"${team}" is not on this device, so it stays in the old account until a device that has it moves too`;
  return coded("team-missing", { team }, text);
}
