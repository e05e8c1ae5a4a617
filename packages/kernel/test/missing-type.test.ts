import { kvstore, mapOf } from "@lattice/kvstore";
import { signerNamed } from "@lattice/testkit";
import { expect, it } from "vitest";
import { temporaryDirectory } from "../../../test/harness/temporary-directory.ts";
import { admit, directoryPlace, openStore, openStoreAt, revoke, syncStores } from "../src/index.ts";
import { MissingType } from "../src/internal.ts";

const type = new MissingType(kvstore.type);
const signer = signerNamed("keeper");

it("a store without its type forwards writes and follows the members, and has a state once the type is there", async () => {
  await using ann = await openStore({ directory: temporaryDirectory(), type: kvstore });
  await using ben = await openStore({ directory: temporaryDirectory(), type: kvstore, copyOf: ann });
  const place = directoryPlace(temporaryDirectory());
  const { intention, signature } = ann.log.at(1);
  const genesis = { body: intention.body, signature };

  // The second round opens the store without the type after it has had a state.
  for (const round of ["first", "second"]) {
    await mapOf(ann.methods).set("round", round);
    await (round === "first" ? admit(ann, ben.author) : revoke(ann, ben.author));
    await using keeper = await openStoreAt({ place, type, signer, genesis });
    await syncStores(ann, keeper);
    await syncStores(keeper, ben);
    expect(await mapOf(ben.methods).get("round")).toBe(round);
    expect(keeper.roster.can(ben.author, "write")).toBe(round === "first");
    expect([keeper.state, keeper.gate.find("needs-update")]).toEqual([undefined, undefined]);
    await expect(keeper.submit({})).rejects.toMatchObject({ code: "failed-precondition" });
    await keeper.close();

    await using reader = await openStoreAt({ place, type: kvstore, signer });
    expect(reader.state?.digest()).toEqual(ann.state!.digest());
    expect(await mapOf(reader.methods).get("round")).toBe(round);
  }
});

it("a store cannot be created without its type", async () => {
  await expect(openStoreAt({ place: directoryPlace(temporaryDirectory()), type, signer })).rejects.toThrow(
    "is gone",
  );
});
