/**
 * Finds out whether keys leave a team that are the last to open some rows of a circle, which is then `lost`
 * (circles.md §5). That is a refusal, or a warning in a dry run or with `force`.
 *
 * It judges by the wraps, so an admin outside the circle can ask. Any person who stays in the team counts as a holder,
 * because an admin can add them to the circle again. A device without a copy does not, because it may have signed out.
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
  /** Keys of one person that are in the team, or were until this call. */
  readonly keys: readonly PubKey[];
  readonly isDryRun: boolean;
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
  const after = withFormerPhrases(system, staying).filter(isUsable);
  const before = [...after, ...withFormerPhrases(system, keys)];
  // Nobody can enter a list, so nobody who stays loses its rows once all its people have gone.
  const hasReaders = ({ address, view }: SealedCircle): boolean =>
    "name" in address || view.recipients.some((key) => includesBytes(staying, key));
  const isStranded = (circle: SealedCircle): boolean =>
    openedCount(circle, after, system) < openedCount(circle, before, system) ||
    (waitsInVain(circle, after) && !waitsInVain(circle, before));

  const isPerson = !staying.some((key) => isSamePerson(system, key, first));
  const member = (isPerson ? system.personName(first) : system.memberName(first)) || shortForm(first);
  return circles
    .filter(hasReaders)
    .filter(isStranded)
    .map(({ address }) => {
      const circle = "name" in address ? address.name : "";
      const what = circle === "" ? "a private chat" : `the circle "${circle}"`;
      const remedy = remedyFor(member, { isDryRun, leavesCircle: isPerson && circle !== "" });
      const text = `only ${member} can open some rows of ${what}: ${remedy}`;
      return coded("circle-stranded", { team: teamName(root), member, circle }, text);
    });
}

/** The devices and recovery keys that get the root's keys. */
export function keysInTeam(system: SystemState): PubKey[] {
  return [...system.memberKeys(), ...system.servedRecoveryKeys()];
}

/** A node also borrows the replaced phrases of a person who is in the team. */
function withFormerPhrases(system: SystemState, present: readonly PubKey[]): PubKey[] {
  const ofPeople = present.flatMap((key) => system.keysOf(key));
  const phrases = ofPeople.filter((key) => system.kindOf(key) === KeyKind.RECOVERY);
  return [...new Map([...present, ...phrases].map((key) => [bytesKey(key), key])).values()];
}

/** Only a holder sees what a key encloses. So this assumes that it encloses all earlier ones of its author's person. */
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

/** A device in the circle assumes nothing, because it knows which keys it lacks. */
function waitsInVain(circle: SealedCircle, staying: readonly PubKey[]): boolean {
  const holders = circle.isInside() ? circle.holders() : [];
  return holders.length > 0 && !holders.some(({ key }) => includesBytes(staying, key));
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
