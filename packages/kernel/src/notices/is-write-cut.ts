/** Judges one write of the store type by its author's standing alone, so that it works without a state. */
import type { Intention } from "@lattice/model";
import { mayWrite, Role, roleOfWrite } from "@lattice/systemstore";
import type { Store } from "../driver/store.ts";

/** Whether its author was no writer at that point of its chain. The write must be in the log. */
export function isWriteCut(store: Store, write: Pick<Intention, "id" | "author">): boolean {
  return !mayWrite(roleAtWrite(store, write));
}

/** The role with which a write counts; none if it is cut. */
export function roleAtWrite({ replica }: Store, { id, author }: Pick<Intention, "id" | "author">): Role {
  const { projection } = replica;
  const standing = projection.appliedStandingOf(author);
  return standing === undefined ? Role.UNSPECIFIED : roleOfWrite(standing, projection.lineage.positionOf(id));
}
