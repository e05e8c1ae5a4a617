import { describe, expect, it } from "vitest";
import { daemon } from "@lattice/proto";
import { uniqueName, withDevices } from "../src/people/people.ts";
import { isSameWord, placesToAsk } from "../src/people/typed-back.ts";

it("names a person in a request only if nobody else has that name", () => {
  const people = withDevices(
    daemon.ListPeersReply.create({
      people: ["Ann", "Ben", "Ann", ""].map((name, at) => ({ id: Uint8Array.of(at), name })),
    }),
  );
  expect(people.map((person) => uniqueName(person, people))).toEqual([
    undefined,
    "Ben",
    undefined,
    undefined,
  ]);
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
