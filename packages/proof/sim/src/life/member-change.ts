/** What the model remembers of the changes of the members. */
import type { IntentionId } from "@lattice/model";
import type { Item } from "./data-model.ts";
import type { Person, User } from "./person.ts";

/** A change of the members that a device has made. `id` is the last intention in its root after that. */
export interface MemberChange {
  readonly by: Person;
  readonly id: IntentionId;
  readonly devices: readonly Person[];
}

export interface Removal extends MemberChange {
  /** Set if the whole person was removed, also with devices that it adds later. */
  readonly user?: User | undefined;
  /** What a thief has written with these devices. */
  readonly loot?: readonly Loot[] | undefined;
}

export interface Loot {
  readonly write: Item;
  readonly overwritten: Item | undefined;
}

export interface Theft {
  readonly sinceMs?: number;
  readonly loot?: readonly Loot[];
}
