/** An encrypted store, and the releases that know none. */
import { describe, expect, it } from "vitest";
import { expectRefusal, expectVerified, IN_PROCESS, newNode } from "../harness/daemons/index.ts";

describe.each(["0.1", "0.2"] as const)("release %s", (release) => {
  it("refuses the invite of an encrypted store, and leaves such a store closed and whole", async () => {
    const ann = newNode(IN_PROCESS);
    await ann.start();
    await ann.answer("store", "create", "team", "--root", "--encrypt");
    await ann.answer("put", "color", "red");
    const invite = await ann.answer("peer", "invite");
    await ann.stop();

    const old = newNode({ directory: ann.dataDirectory, release });
    await old.start();
    expectRefusal(await old.run(["join", invite]), /invite/);
    expectRefusal(await old.run(["put", "color", "blue"]), "encrypted:core:kvstore");
    expectRefusal(
      await ann.run(["store", "create", "other", "--root", "--encrypt"]),
      "too old for --encrypt",
    );
    await old.stop();

    await ann.start();
    expect(await ann.answer("get", "color")).toBe("red");
    await expectVerified(ann);
  });
});
