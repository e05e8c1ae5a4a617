import { describe, expect, it } from "vitest";
import { daemon } from "@lattice/proto";
import { highestRole, isOnlyOwner, isOnlyOwningPerson } from "../src/peers/roles.ts";
import { peopleOf, uniqueName } from "../src/people/people.ts";
import { isSameWord, placesToAsk } from "../src/people/typed-back.ts";

const ANN = { id: Uint8Array.of(9), name: "Ann", own: true };
const laptop = daemon.Peer.create({ peer: Uint8Array.of(1), role: "admin", self: true, person: ANN });
const phone = daemon.Peer.create({ peer: Uint8Array.of(2), role: "owner", person: ANN });
const namesake = daemon.Peer.create({ peer: Uint8Array.of(3), name: "Ann", role: "writer" });

describe("people", () => {
  it("are grouped by id and not by name, in the order of their first devices", () => {
    expect(peopleOf([phone, namesake, laptop])).toEqual([
      { peer: ANN.id, name: "Ann", devices: [phone, laptop] },
      { peer: namesake.peer, name: "Ann", devices: [namesake] },
    ]);
  });

  it("go by their name only if nobody else has it", () => {
    const [ann] = peopleOf([laptop, phone]);
    expect(uniqueName(ann!, [laptop, phone])).toBe("Ann");
    expect(uniqueName(ann!, [laptop, phone, namesake])).toBeUndefined();
  });

  it("have the highest role of their devices", () => {
    expect(highestRole([laptop, phone, namesake])).toBe("owner");
  });

  it("cannot step down as the only owner, although one of their devices can leave", () => {
    const peers = [{ ...laptop, role: "owner" }, phone, namesake];
    expect([isOnlyOwningPerson(peers), isOnlyOwner(peers)]).toEqual([true, false]);
    expect(isOnlyOwningPerson([...peers, { ...namesake, role: "owner" }])).toBe(false);
  });
});

describe("the check of a written phrase", () => {
  it("asks for one word in each third", () => {
    expect(placesToAsk(12, () => 0)).toEqual([0, 4, 8]);
    expect(placesToAsk(12, () => 0.999)).toEqual([3, 7, 11]);
  });

  it("ignores case and spaces, but needs the whole word", () => {
    expect([" Legal ", "lega", ""].map((typed) => isSameWord(typed, "legal"))).toEqual([true, false, false]);
  });
});
