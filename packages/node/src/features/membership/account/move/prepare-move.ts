/**
 * The first step of a device's move to another account, while it is still in the old one (accounts.md).
 *
 * A move takes along only what is on this device, and then deletes its copy of the old account. So this step fetches
 * the teams and private files, and refuses a move that would lose something. The user can override that with `force`.
 */
import type { Store } from "@lattice/kernel";
import { hasCircles } from "@lattice/keyring";
import { advice, coded, LatticeError, reason, type PubKey, type Reason } from "@lattice/model";
import { keysOfPhrase } from "../../people/phrase/phrase.ts";
import { isCovered } from "../../people/phrases.ts";
import { isPhraseKeyOf } from "../account-genesis.ts";
import type { AccountTasks } from "../background/account-tasks.ts";
import { FOUNDING_KEY_COUNT, type OwnAccount } from "../own-account.ts";
import { wrongPhrase } from "../phrase-errors.ts";
import { missingTeams } from "../teams/team-copies.ts";
import { seniorPhrase } from "./former-phrases.ts";
import { circlesNotMoved, lostCircles } from "./lost-circles.ts";
import { actorsOf, mayMerge } from "./merge-persons.ts";
import { MOVE_UNFINISHED } from "./move-findings.ts";
import type { MoveOrRenewal } from "./move-request.ts";
import { fetchPrivateFiles } from "./private-tables.ts";

/** Returns a warning for each team that stays behind. */
export async function prepareMove(tasks: AccountTasks, request: MoveOrRenewal): Promise<Reason[]> {
  const { own, joiner } = tasks.parts;
  const { phrase, force, isRenewal, signal } = request;
  if (own.isMoving) throw new LatticeError("failed-precondition", MOVE_UNFINISHED);
  const account = own.rootOrThrow();
  const oldPhrase = request.oldPhrase ?? own.phrase.unsaved;
  if (oldPhrase !== undefined) assertOldPhrase(account, oldPhrase);

  // Only the account's result matters. The copies of the teams stay on this device, and can sync later.
  const [isAccountSynced] = await Promise.all(
    [account, ...own.teams()].map((root) => own.ports.custody.catchUp(root, signal)),
  );
  // These two background tasks run now: `writes` lists the teams that this device has just entered, and `fetches` gets
  // those that it lacks. `runAfresh` also resets the pause between retries, because a fetch may work after the sync.
  await tasks.writes.run();
  await tasks.fetches.runAfresh();
  // The phrase enters the teams that are still missing. One that fails only gets a warning below.
  if (oldPhrase !== undefined) await joiner.enterAll({ phrase: oldPhrase, signal }, missingTeams(own));

  const isCurrent = isAccountSynced || needsNoSync(own, account);
  const hasAllFiles = await fetchPrivateFiles(own, account, signal);
  if (!(isCurrent && hasAllFiles) && force !== true) throw mayLackData(own, account);

  // Without the new phrase, the old one is at hand, and no persons are merged. So there is nothing more to check.
  if (phrase === undefined) return missingTeams(own).map(({ name }) => teamStaysBehind(name));
  // A renewal is a move that replaces a lost phrase, and `force` also says to go on without it.
  const isOldPhraseLost = isRenewal || force;
  if (oldPhrase === undefined && !isOldPhraseLost) assertInAllTeams(own, phrase);
  if (oldPhrase !== undefined && force !== true) await assertKeepsCircles(own, { phrase, oldPhrase });
  return missingTeams(own).map(({ name }) => teamStaysBehind(name));
}

/** The user gives two phrases, so the refusal says which one is wrong. */
function assertOldPhrase(account: Store, oldPhrase: string): void {
  if (isPhraseKeyOf(account, keysOfPhrase(oldPhrase).publicKey)) return;
  throw wrongPhrase("the old phrase is wrong: give that of the account that this device leaves");
}

/**
 * Whether a failed sync can be ignored. An account that has only ever had this device has no news, and one that has
 * ended gets none. One without a keeper may have lost its other devices permanently, so waiting could block the move
 * for good.
 */
function needsNoSync(own: OwnAccount, account: Store): boolean {
  const hasHadOnlyThisDevice = account.system.allKeys().length === FOUNDING_KEY_COUNT;
  const hasKeeper = own.ports.membership.keepersOf(account).length > 0;
  return hasHadOnlyThisDevice || own.whyEnded !== undefined || !hasKeeper;
}

/**
 * A phrase that this device adds to a team ranks below it, and could not remove it after a theft. So the move needs the
 * old phrase, unless the new one is in all teams already.
 */
function assertInAllTeams(own: OwnAccount, newPhrase: string): void {
  const { publicKey } = keysOfPhrase(newPhrase);
  if (own.teams().every((root) => isCovered(root, publicKey))) return;
  const text = reason`only the phrase of its present account can remove this device from its teams: ${advice("give-former-phrase", "give that phrase too")}, or ${advice("force", "force it")} if it is lost`;
  throw new LatticeError("permission-denied", coded("old-phrase-needed", {}, text));
}

/** The move merges the user's two persons in a team if it can, and the one that ends takes its circles along. */
async function assertKeepsCircles(
  own: OwnAccount,
  { phrase, oldPhrase }: { readonly phrase: string; readonly oldPhrase: string },
): Promise<void> {
  for (const root of own.teams().filter(hasCircles)) {
    const [target] = actorsOf(root, phrase, own.ports);
    const [source] = actorsOf(root, seniorPhrase(own.notes, root, oldPhrase), own.ports);
    const losses =
      target && source && mayMerge(root, { source, target }) && (await lostCircles(root, target.key));
    if (!losses) continue;
    const text = reason`${losses}: export your data first, and then ${advice("force", "force it")}`;
    throw new LatticeError("failed-precondition", circlesNotMoved(root, text));
  }
}

function mayLackData(own: OwnAccount, account: Store): LatticeError {
  const what = "this device may lack teams, private rows or files of its present account";
  const retry = advice("retry", "try again");
  const force = advice("force", "force it");
  const answer = answerOfKeeper(own, account);
  const text =
    answer === undefined
      ? coded(
          "keeper-unreachable",
          {},
          reason`${what}: ${retry} when its keeper or its other devices are online, or ${force}`,
        )
      : coded(
          "account-not-kept",
          {},
          reason`${what}, and ${answer}: ${retry} when another device of yours has been online, or ${force}`,
        );
  return new LatticeError("unavailable", text);
}

/** Says why a keeper that has answered does not help. Undefined if one is out of reach, and may have what is missing. */
function answerOfKeeper({ ports }: OwnAccount, account: Store): string | undefined {
  const { membership, connector } = ports;
  const keepers = membership.keepersOf(account);
  const isLive = (keeper: PubKey): boolean => connector.session(account, keeper)?.isLive === true;
  const hasAnswered = (keeper: PubKey): boolean =>
    isLive(keeper) || connector.refusalCode(account, keeper) !== undefined;
  if (keepers.length === 0 || !keepers.every(hasAnswered)) return undefined;
  return keepers.some(isLive)
    ? "its keeper lacks some too"
    : "its keeper has lost it or does not know this device";
}

function teamStaysBehind(team: string): Reason {
  const text = `"${team}" is not on this device, so it stays in the old account until a device that has it moves too`;
  return coded("team-missing", { team }, text);
}
