import { expect, it } from "vitest";
import { describeVoid, VoidReason } from "../src/index.ts";

it("reasons keep the texts of release 0.1, since digests of states include them", () => {
  expect(Object.values(VoidReason)).toEqual([
    "unknown system op",
    "only an admin may invite",
    "nobody may invite above their own role",
    "malformed invite",
    "the invite exists",
    "there is no such invite",
    "only an admin may take back an invite",
    "the invite is used",
    "only an admin may admit",
    "nobody may admit above their own role",
    "the member's key is no identity",
    "already a member",
    "only an admin may add a child store",
    "malformed child",
    "the child exists",
    "only an admin may name the store",
    "the name is too long",
    "not a member",
    "only an admin may raise the schema",
    "the schema is not higher",
    // Level 1 has added these.
    "cut",
    "malformed or in the wrong store",
    "only an admin may revoke",
    "outranked",
    "the last owner may not step down",
    "only an admin may archive",
    "only an owner may destroy",
    "the store is destroyed",
    "no proof of an invite",
  ]);
});

it("known reasons are described for people, and unknown ones stay as they are", () => {
  expect(describeVoid(VoidReason.unknownOp)).toContain("newer software");
  expect(describeVoid(VoidReason.inviteByNonAdmin)).toBe("only an admin may invite");
  expect(describeVoid("of a later version")).toBe("of a later version");
});
