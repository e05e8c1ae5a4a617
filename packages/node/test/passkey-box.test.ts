import { fromHex, type Hash } from "@lattice/model";
import { account } from "@lattice/proto";
import { expect, it } from "vitest";
import { claimOf, isClaimed, openWithPasskey } from "../src/features/membership/passkeys/passkey-box.ts";

/** Never change it: such a box may be a person's only copy of their phrase. */
const BOX_1 =
  "9201640a4090ab790ecbf0704232ffe9436faeccc913b66a60e99c688a40bba4d5e2e6145098f3d342e564caa30ae0546addfe4ffd7b296ba1215cfc61ff9a7a1d973966df1220c2ea902cbca9d9b01128b44a2cb935bd907262a35faad80c967b983a45c76e28";

it("finds and opens a box of format 1, but not with another secret", () => {
  const box = account.AccountOp.fromBinary(fromHex(BOX_1)!).passkeyBox!;
  const outcomes = [2, 4].map((byte) => {
    const passkey = {
      genesisHash: new Uint8Array(32).fill(1) as Hash,
      secret: new Uint8Array(32).fill(byte),
    };
    return [isClaimed(box, claimOf(passkey)), openWithPasskey(box.sealed, passkey)];
  });
  expect(outcomes).toEqual([
    [true, "legal winner thank year wave sausage worth useful legal winner thank yellow"],
    [false, undefined],
  ]);
});
