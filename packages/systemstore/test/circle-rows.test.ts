import { concatBytes } from "@lattice/model";
import { keepers, weaver } from "@lattice/proto";
import { CircleOp } from "@lattice/proto/circle";
import { expect, it } from "vitest";
import { VoidReason } from "../src/index.ts";
import { isCircleNoteRow } from "../src/circle-rows.ts";

const author = new Uint8Array(32).fill(7);
const note = (size: number): Uint8Array => CircleOp.toBinary({ sealedNote: new Uint8Array(size).fill(1) });
const keeper = keepers.KeeperOp.toBinary({ setKeeper: { identity: author, addresses: [], isPresent: true } });
const rename = weaver.SystemOp.toBinary({ schema: 0, op: { oneofKind: "setName", setName: { name: "a" } } });

function rowOf(fields: readonly Uint8Array[], reason: string = VoidReason.unknownOp): Uint8Array {
  const op = { ...weaver.SystemOp.fromBinary(concatBytes(...fields)), schema: 1 };
  return weaver.OpRow.toBinary({ author, op, void: reason });
}

it.each([1, 122, 127, 128, 1_000, 20_000])("recognizes a note of %i bytes", (size) => {
  expect(isCircleNoteRow(rowOf([note(size)]))).toBe(true);
});

it("leaves an op with any other field to the other readers", () => {
  for (const fields of [
    [],
    [keeper],
    [note(9), keeper],
    [keeper, note(9)],
    [note(9), rename],
    [note(9), note(9)],
  ])
    expect(isCircleNoteRow(rowOf(fields))).toBe(false);
});

it("leaves a note to the fold until that has judged it", () => {
  expect(isCircleNoteRow(rowOf([note(9)], ""))).toBe(false);
});

it("takes no truncated row for a note", () => {
  const row = rowOf([note(200)], "");
  for (let length = 0; length < row.length; length++)
    expect(isCircleNoteRow(row.subarray(0, length))).toBe(false);
});
