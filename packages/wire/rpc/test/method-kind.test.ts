import { daemon } from "@lattice/proto";
import { expect, it } from "vitest";
import { methodKindOf } from "../src/descriptors/method-kind.ts";

const { COMMAND, QUERY, STREAM, UNSPECIFIED } = daemon.Method_Kind;

it("names the kind of a method", () => {
  expect([COMMAND, QUERY, STREAM].map(methodKindOf)).toEqual(["command", "query", "stream"]);
});

it("takes a missing or unknown kind for a query", () => {
  expect(methodKindOf(UNSPECIFIED)).toBe("query");
  expect(methodKindOf(99 as daemon.Method_Kind)).toBe("query");
});
