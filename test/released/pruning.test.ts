/** A team in which one member runs a release that knows no windows. */
import { describe, expect, it } from "vitest";
import { expectRefusal, IN_PROCESS, newNode, SharedStore } from "../harness/daemons/index.ts";

describe("a store with a window", () => {
  it.each(["0.1", "0.2"] as const)(
    "stays closed on release %s, whose root goes on, and opens after the update",
    async (release) => {
      const ann = newNode(IN_PROCESS);
      const old = newNode({ release });
      await Promise.all([ann.start(), old.start()]);
      const team = new SharedStore(ann, "team");
      const oldTeam = new SharedStore(old, "team");
      const notes = new SharedStore(ann, "notes");
      await ann.answer("store", "create", "team", "--root");
      await team.admit(oldTeam);
      await team.answer("store create notes --window 1h");
      await notes.answer("put a 1");
      await notes.answer("store erase --yes");
      await notes.answer("put b 2");

      await oldTeam.answer("put c 3");
      await oldTeam.answer("store sync");
      const digests = await Promise.all([team, oldTeam].map((each) => each.digest()));
      expect(digests[0]).toBe(digests[1]);
      await oldTeam.shows("store list", /pruned:/);

      if (release === "0.2")
        expectRefusal(
          await newNode({ ...IN_PROCESS, directory: old.dataDirectory }).run([
            "store",
            "create",
            "x",
            "--window",
            "1h",
          ]),
          "too old for --window",
        );
      await old.stop();
      const updated = newNode({ ...IN_PROCESS, directory: old.dataDirectory });
      await updated.start();
      await new SharedStore(updated, "notes").shows("count", /^2$/);
    },
  );
});
