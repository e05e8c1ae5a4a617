import { daemon } from "@lattice/proto";
import { expect, it } from "vitest";
import { verifyProblem } from "../../src/print/store-status.ts";

it("store verify fails with the versions of both nodes if a member's state differs", () => {
  const versions = "acme:seats is version 2 with layout 2 here, and version 1 with layout 1 there";
  const ben = { name: "ben", verdict: daemon.PeerDigest_Verdict.DIFFERENT, versions };
  expect(verifyProblem(daemon.VerifyReply.create({ peers: [ben] }))?.message).toBe(
    `these members have the same writes but a different state: ben (${versions})`,
  );
});
