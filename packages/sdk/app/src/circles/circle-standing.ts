/** Who is in one circle, and whether this device can read and write there, by the latest reports of the node. */
import type { CircleInfo } from "@lattice/handle";
import { LatticeError, toHex } from "@lattice/model";
import type { rowsV1 } from "@lattice/rows/client";
import type { CircleAddress } from "@lattice/store/internal/circles";
import type { Snapshot } from "@lattice/store/live";
import type { TeamParts } from "../team-parts.ts";
import { accessText, NOT_IN_TEAM } from "./access-text.ts";
import { idOf } from "./address.ts";
import type { CircleList } from "./circle-list.ts";
import type { CircleAccess, CirclePerson, KeyHolder } from "./circle-types.ts";
import { personOf } from "./find-people.ts";

export class CircleStanding {
  readonly id: string;
  readonly address: CircleAddress;
  readonly name: string | undefined;
  readonly #list: CircleList;
  readonly #parts: TeamParts;

  constructor(address: CircleAddress, list: CircleList, parts: TeamParts) {
    this.id = idOf(address);
    this.address = address;
    this.name = "name" in address ? address.name : undefined;
    this.#list = list;
    this.#parts = parts;
  }

  get people(): CirclePerson[] {
    return this.#info.people.map(({ person, isPresent }) => ({
      ...personOf(person, this.#parts),
      isPresent,
    }));
  }

  /** The report on which `access` rests, which says whether that is ready or has failed. */
  get accessSource(): Snapshot<unknown> {
    const status = this.#parts.status.read();
    if (!status.isReady) return status;
    return this.#list.accessOf(this.id) ?? this.#list.read();
  }

  get access(): CircleAccess {
    // A removed device may only have been refused. Its log, and so the list, then still shows it inside.
    if (this.#parts.status.read().value.membership === "removed")
      return { state: "outside", waitsFor: [], text: NOT_IN_TEAM };

    const reported = this.#list.accessOf(this.id);
    const { state, holders } = reported?.isReady
      ? reported.value
      : { state: this.#info.isInside ? "open" : "outside", holders: [] };
    const access = {
      state: state as CircleAccess["state"],
      waitsFor: holders.map((each) => this.#holderOf(each)),
    };
    return { ...access, text: accessText(access, this.name !== undefined) };
  }

  /** Until the node has reported, only it can refuse. */
  assertInside(): void {
    if (!this.#list.read().isReady || this.#info.isInside) return;
    const text =
      this.name === undefined
        ? "this device is no longer in the team, and so in none of its circles"
        : `you are not in the circle "${this.name}": ask an admin to add you`;
    throw new LatticeError("permission-denied", text);
  }

  /** The node lists a circle only from its first person or key on. */
  get #info(): Pick<CircleInfo, "people" | "isInside"> {
    const listed = this.#list.read().value.get(this.id);
    if (listed !== undefined) return listed;

    const { members, withoutDevice } = this.#parts.people;
    const presentIds = new Set([...members, ...withoutDevice].map(({ id }) => id));
    const ids = "people" in this.address ? this.address.people.map((each) => toHex(each)) : [];
    const me = this.#parts.people.me();
    return {
      people: ids.map((person) => ({ person, isPresent: presentIds.has(person) })),
      isInside: me.role !== undefined && ids.includes(me.id),
    };
  }

  #holderOf({ key, person, isPhrase, isInside }: rowsV1.KeyHolder): KeyHolder {
    const parts = this.#parts;
    return { person: isPhrase ? personOf(toHex(person), parts) : parts.people.get(key), isPhrase, isInside };
  }
}
