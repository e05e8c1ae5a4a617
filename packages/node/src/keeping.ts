/**
 * What makes a node the keeper of a team. A keeper stores a team's encrypted stores and passes them on, but cannot
 * read them.
 *
 * The package `keeper` runs one node for each team, and passes this as the option `keeping`. The parts ask it
 * wherever a keeper must act differently from a member. An *appeal* is a refused peer's proof that it belongs to
 * the team.
 */
import type { Store } from "@lattice/kernel";
import type { FileRef, Hash, PubKey } from "@lattice/model";
import type { sync } from "@lattice/proto";
import type { StoreType } from "@lattice/store";
import type { JoinGrant, SessionExtension, SessionPort } from "@lattice/sync";

/** Makes a node the keeper of one team. It is no member, so it never writes. It dials nobody, and relays for the members. */
export interface Keeping {
  /** Stands in for every store type. */
  typeOf(name: string): StoreType;
  /** Whether the team may have one more store. */
  mayAdopt(): boolean;
  /**
   * Defined for a store that the keeper has had, and has lost together with its row. Such a store waits for members to
   * send its log. For a root, the result has those members.
   */
  membersOfLost?(genesisHash: Hash): PubKey[] | undefined;
  /** Whether it takes the appeal of this unknown device. A backup may lack an enrolment that only the keeper had. */
  hearsStranger(peer: PubKey): boolean;
  /** Whether an open invite can support such an appeal. */
  takesInvites(): boolean;
  /** Whether it knows of a removal of this key that the log has lost. An op by that key then supports no appeal. */
  bars(key: PubKey): boolean;
  /** Whether it knows that this store is destroyed, although the log has lost that. Nobody may read it then. */
  withholds?(store: Store): boolean;
  /** What checks the batches of an appeal. */
  extendAppeal(session: SessionPort): SessionExtension[];
  /** What counts the writes and files that a removed device hands over. */
  readonly handovers?: HandoverQuota;
  /** Throws `resource-exhausted` if it takes no enrolment that this invite or recovery key has signed. */
  assertMayEnrol(root: Store, key: PubKey): void;
  /** Runs one round of a join. `answer` does its work before it returns, and then only waits for the disk. */
  paceJoin?(root: Store, answer: () => Promise<JoinGrant>): Promise<JoinGrant>;
  /** Adds the keeper's own faults to the answer to a join. */
  explainJoin?(request: sync.JoinRequest, answer: Promise<JoinGrant>): Promise<JoinGrant>;
  /** The size of the largest snapshot that the store may switch to now. */
  snapshotBytesMax(store: Store): number;
}

interface HandoverQuota {
  /** What the team has left of its quota. */
  roomBytes(): number;
  countWrites(store: Store, bytes: number): void;
  /** The file is here. Resolves when the keeper has saved that it keeps it. */
  keepFile(store: Store, file: FileRef): Promise<unknown>;
}
