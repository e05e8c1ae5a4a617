/** A scripted root at level 4, with the circles of its devices. Ann owns it, and Ben, Cara and Eve write. */
import { utf8 } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import type { CircleAddress } from "@lattice/store/internal/circles";
import { keyOf, nameOf, seedOf } from "../../../../test/harness/system-script.ts";
import { toCircleOp, type Note } from "../../src/circles/circle-note.ts";
import { RootCircles } from "../../src/circles/root-circles.ts";
import { recipientOf } from "../../src/index.ts";
import { ScriptedRoot } from "../scripted-root.ts";

export const PLACE = { table: "notes", id: "1", field: "text" };
export const BOARD = { name: "board" };
export const listOf = (...names: string[]): CircleAddress => ({ people: names.map(keyOf) });

export interface Value {
  readonly address: CircleAddress;
  readonly author: string;
  readonly sealed: Uint8Array;
}

export class ScriptedTeam extends ScriptedRoot {
  readonly #devices = new Map<string, RootCircles>();

  constructor(steps = "") {
    super(`ann raise 4; ann admit cara writer; ann admit eve writer; ${steps}`);
    this.writeKey("ann");
  }

  /** Ann first passes the root's keys on. */
  on(name: string): RootCircles {
    if (this.keyringOf("ann").isKeyDue()) this.writeKey("ann");
    if (!this.#devices.has(name)) this.restart(name);
    return this.#devices.get(name)!;
  }

  restart(name: string): void {
    const write = async (op: weaver.SystemOp) => this.add(name, op);
    const options = { self: recipientOf(seedOf(name)), random: this.random, write };
    this.#devices.set(name, new RootCircles(this.keyringOf(name), options));
  }

  async seal(author: string, address: CircleAddress): Promise<Value> {
    const circle = this.on(author).get(address);
    for (let waiting = circle.whenReady(); waiting !== undefined; waiting = circle.whenReady()) await waiting;
    return { address, author, sealed: circle.seal(utf8("secret"), PLACE) };
  }

  opens(name: string, { address, author, sealed }: Value): boolean {
    return this.on(name).get(address).open(sealed, PLACE, keyOf(author)) !== undefined;
  }

  choose(admin: string, change: `${"+" | "-"}${string}`): Promise<boolean> {
    return this.on(admin).setPerson(BOARD.name, keyOf(change.slice(1)), { isIn: change[0] === "+" });
  }

  peopleOf(address: CircleAddress): string[] {
    return this.on("ann").get(address).view.people.map(nameOf).sort();
  }

  /** Writes a note without the checks of an honest device. */
  forge(author: string, note: Note, key = this.keyringOf("ann").firstKey()!): void {
    this.add(author, toCircleOp(note, { key, author: keyOf(author) }, this.random));
  }
}
