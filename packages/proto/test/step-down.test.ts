import { expect, it } from "vitest";
import { weaver } from "../src/index.ts";

/** A step down with the member `01`, the nonce `02` and `deletes_account`, as a log has it. */
const FIXTURE = Uint8Array.of(0x08, 0x01, 0x52, 0x08, 0x0a, 0x01, 0x01, 0x1a, 0x01, 0x02, 0x28, 0x01);

it("keeps the stored form of a step down that deletes an account", () => {
  const fields = { member: Uint8Array.of(1), nonce: Uint8Array.of(2), deletesAccount: true };
  const stepDown = weaver.StepDown.create(fields);
  const op = weaver.SystemOp.create({ schema: 1, op: { oneofKind: "stepDown", stepDown } });
  expect(weaver.SystemOp.toBinary(op)).toEqual(FIXTURE);
  expect(weaver.SystemOp.fromBinary(FIXTURE)).toMatchObject({ op: { stepDown } });
});
