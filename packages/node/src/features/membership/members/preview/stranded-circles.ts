/**
 * Finds out whether a removal or a departure takes the last keys that can open some rows of a *circle*: a part of a
 * team with encryption keys of its own (circles.md §5). The circle is then *stranded*, and the change is refused. A dry
 * run, or a change with `force`, only warns.
 *
 * Say only Ben's phone has a key of the circle "board". If Ann removes the phone, nobody can read those rows again.
 *
 * A *wrap* is a circle's key, encrypted for one device or recovery key. Everybody sees whom a wrap is for, so an admin
 * outside the circle can judge this. A wrap for a person who has left the circle but stays in the team is enough,
 * because an admin can add them again. A wrap for a device without a copy of the store is not, because that device may
 * have signed out.
 */
import type { Store } from "@lattice/kernel";
import { loadedCirclesOf, wrapFor } from "@lattice/keyring";
import type { SealedCircle } from "@lattice/keyring/circles";
import {
  advice,
  bytesKey,
  coded,
  codeIn,
  LatticeError,
  reason,
  type ProblemData,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { KeyKind, type SystemState } from "@lattice/systemstore";
import { teamName } from "../../../../stores/store-name.ts";
import type { Receipts } from "../../../copies/receipts/receipts.ts";
import { includesBytes, isSamePerson } from "../key-checks.ts";

interface Loss {
  /** The devices and recovery keys that go. They belong to one person. */
  readonly keys: readonly PubKey[];
  readonly isDryRun: boolean;
  /** Knows which devices have no copy of the store. */
  readonly receipts: Pick<Receipts, "isCertainlyAbsent">;
}

/** Turns the `strandedCircles` among the warnings of a dry run into a refusal. */
export function assertNoneStranded(warnings: readonly Reason[]): void {
  const [first, ...others] = strandedAmong(warnings);
  if (first === undefined) return;
  const all = others.reduce((text, each) => reason`${text}; ${each}`, first);
  const text = reason`${all}; or ${advice("force", "force it")}`;
  const data = codeIn(first)!.data as ProblemData["circle-stranded"];
  throw new LatticeError("failed-precondition", coded("circle-stranded", data, text));
}

export function strandedAmong(warnings: readonly Reason[]): Reason[] {
  return warnings.filter((each) => codeIn(each)?.code === "circle-stranded");
}

/** Returns a warning for each such circle. The root's circles must have loaded. */
export function strandedCircles(root: Store, { keys, isDryRun, receipts }: Loss): Reason[] {
  const { system } = root;
  const [first] = keys;
  const circles = (first && loadedCirclesOf(root)?.visible(first)) ?? [];
  if (first === undefined || circles.length === 0) return [];

  const staying = keysInTeam(system).filter((key) => !includesBytes(keys, key));
  const isUsable = (key: PubKey): boolean => !receipts.isCertainlyAbsent(root, key);
  const openersAfter = withFormerPhrases(system, staying).filter(isUsable);
  const openersBefore = [...openersAfter, ...withFormerPhrases(system, keys)];
  // A circle without a name is a private chat. Nobody can enter one, so nobody who stays loses its rows once all its
  // people have gone.
  const hasReaders = ({ address, view }: SealedCircle): boolean =>
    "name" in address || view.recipients.some((key) => includesBytes(staying, key));
  const isStranded = (circle: SealedCircle): boolean =>
    openedCount(circle, openersAfter, system) < openedCount(circle, openersBefore, system) ||
    (lacksKeysForGood(circle, openersAfter) && !lacksKeysForGood(circle, openersBefore));

  const isWholePerson = !staying.some((key) => isSamePerson(system, key, first));
  const member = (isWholePerson ? system.personName(first) : system.memberName(first)) || shortForm(first);
  return circles
    .filter(hasReaders)
    .filter(isStranded)
    .map(({ address }) => {
      const circle = "name" in address ? address.name : "";
      const what = circle === "" ? "a private chat" : `the circle "${circle}"`;
      const remedy = remedyFor(member, { isDryRun, leavesCircle: isWholePerson && circle !== "" });
      const text = `only ${member} can open some rows of ${what}: ${remedy}`;
      return coded("circle-stranded", { team: teamName(root), member, circle }, text);
    });
}

/** The devices and recovery keys that get the team's encryption keys. */
export function keysInTeam(system: SystemState): PubKey[] {
  return [...system.memberKeys(), ...system.servedRecoveryKeys()];
}

/** Adds all recovery keys that the people of `present` have ever had. A replaced phrase still opens its old wraps. */
function withFormerPhrases(system: SystemState, present: readonly PubKey[]): PubKey[] {
  const ofPeople = present.flatMap((key) => system.keysOf(key));
  const phrases = ofPeople.filter((key) => system.kindOf(key) === KeyKind.RECOVERY);
  return [...new Map([...present, ...phrases].map((key) => [bytesKey(key), key])).values()];
}

/**
 * Counts the circle's keys that the holders can open. `offers` are those keys, newest first. `view.counts` leaves out a
 * holder whose person was never in the circle.
 *
 * A key can enclose older ones, but only those who open it see which. So it is assumed to enclose all that its author's
 * person could open.
 */
function openedCount({ view }: SealedCircle, holders: readonly PubKey[], system: SystemState): number {
  const sources = holders.filter((key) => view.counts(key));
  let count = 0;
  for (const offer of view.offers) {
    const key = offer.read();
    if (!sources.some((source) => wrapFor(key, source) !== undefined)) continue;
    count += 1;
    if (key.older.length > 0) sources.push(...system.keysOf(offer.author));
  }
  return count;
}

/**
 * Whether this device is in the circle, and lacks keys that none of `present` can give it. `holders` are those who can
 * open a key that it lacks. `openedCount` can miss that loss, because it only guesses which keys are enclosed. A device
 * in the circle knows which ones it lacks.
 */
function lacksKeysForGood(circle: SealedCircle, present: readonly PubKey[]): boolean {
  const holders = circle.isInside() ? circle.holders() : [];
  return holders.length > 0 && !holders.some(({ key }) => includesBytes(present, key));
}

/** A readmission restores a person's chats, but not their named circles. */
function remedyFor(member: string, how: { isDryRun: boolean; leavesCircle: boolean }): string {
  if (!how.isDryRun) {
    const addition = how.leavesCircle ? " and add them to the circle again" : "";
    return `to get them back, an admin must readmit ${member}${addition}`;
  }
  const addition = how.leavesCircle ? `make sure that ${member} and another person are in it, and ` : "";
  return `to keep them, first ${addition}let ${member} open it while online`;
}
