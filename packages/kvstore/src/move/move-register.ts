/**
 * Decides what a move writes into one register of a team's data child (data-child.md). Core; no I/O.
 *
 * A head of the child is either a user's write or a *copy*, which a move has made of a head of the root. A move adds
 * copies and replaces outdated ones. It never takes a user's value away, so a different one becomes a conflict.
 */
import type { IntentionId } from "@lattice/model";
import type { MoveHistory } from "@lattice/store";
import { isSameContent, type Content } from "../content.ts";
import type { Head } from "../registers/head.ts";

export interface MovedWrite extends Content {
  readonly supersedes: IntentionId[];
  /** Whether it repeats a user's write, and so is not a copy. */
  readonly isRepair: boolean;
}

interface MovedRegister {
  /** The heads in each store, the shown one first. */
  readonly inRoot: readonly Head[];
  readonly inChild: readonly Head[];
  /** Whether a write that was moved has been cut, so that the root may show an earlier value again. */
  readonly isCut: boolean;
  /** Must ignore the hash of a file, which differs in each encrypted store. */
  readonly isAlike: (one: Head, other: Head) => boolean;
}

/** Returns the write to show first. */
export function moveRegister(register: MovedRegister, history: MoveHistory): MovedWrite[] {
  const { inRoot, inChild, isCut, isAlike } = register;
  const isCopy = (head: Head): boolean => history.moveThatMade(head) !== undefined;
  const kept = inChild.filter((head) => !isOutdated(head, register, history));
  const outdated = inChild.filter((head) => !kept.includes(head));
  const supersedes = outdated.map(({ id }) => id);

  const isBack = (head: Head): boolean =>
    isCut &&
    history.movesOf(head.id).length > 0 &&
    kept.every((each) => isCopy(each) && !isAlike(each, head));
  const added = inRoot.filter((head) => head.value !== undefined && (history.isDue(head.id) || isBack(head)));
  if (added.length > 0)
    return added.map(({ value, file }, at) => ({
      value,
      file,
      supersedes: at === 0 ? supersedes : [],
      isRepair: false,
    }));
  if (outdated.length === 0) return [];

  // Every write leaves a head, and a removal beside a value is a conflict. So a head that stays is written again.
  const again = kept.find(({ value }) => value !== undefined) ?? kept[0];
  if (again !== undefined)
    return [
      {
        value: again.value,
        file: again.file,
        supersedes: [...supersedes, again.id],
        isRepair: !isCopy(again),
      },
    ];
  return outdated.some(({ value }) => value !== undefined) ? [{ supersedes, isRepair: false }] : [];
}

function isOutdated(head: Head, { inRoot, inChild, isAlike }: MovedRegister, history: MoveHistory): boolean {
  const move = history.moveThatMade(head);
  if (move === undefined) return false;
  const originals = inRoot.filter((each) => history.movesOf(each.id).length > 0 && isAlike(each, head));
  // The root has replaced the original. The copy stays while a write that may have done so waits for another move.
  if (originals.length === 0)
    return inRoot.every(({ id }) => history.isDue(id) || history.movesOf(id).length > 0);

  // Nodes that were apart have each made a copy, and a user who has replaced one of these *twins* has meant all. Twins
  // of an encrypted file differ in their hashes, so only the first stays.
  const hasTwinOf = (other: number): boolean =>
    inChild.some(
      (twin) => history.moveThatMade(twin) === other && (other < move ? isSameContent : isAlike)(twin, head),
    );
  return originals.every(
    ({ id }) => history.movesOf(id).includes(move) && !history.movesOf(id).every(hasTwinOf),
  );
}
