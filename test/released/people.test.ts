/** A team that turns on people while members run the releases that know none. */
import { describe, expect, it } from "vitest";
import { expectRefusal, IN_PROCESS, newNode } from "../harness/daemons/index.ts";
import { until } from "../harness/until.ts";

describe("a store with people", () => {
  it("pauses on both releases, which say so, and is right after their update", async () => {
    const ann = newNode(IN_PROCESS);
    const phone = newNode(IN_PROCESS);
    const old = [newNode({ release: "0.1" }), newNode({ release: "0.2" })];
    await Promise.all([ann, phone, ...old].map((node) => node.start()));
    await ann.answer("node", "set-name", "ann");
    await phone.answer("node", "set-name", "phone");
    await ann.answer("store", "create", "team");
    await ann.answer("put", "before", "1");
    for (const [at, node] of old.entries()) {
      await node.answer("node", "set-name", `old${at}`);
      await node.answer("join", await ann.answer("peer", "invite"));
    }
    await ann.answer("store", "sync");

    expectRefusal(await ann.run(["device", "add"]), "store upgrade");
    expectRefusal(await newNode({ directory: old[1]!.dataDirectory }).run(["device", "add"]), "too old");
    expect(await ann.answer("store", "upgrade", "--dry-run")).toMatch(
      /level +0 -> 4\nbrings [^]*(\nold\d +must update first.*){2}/,
    );
    expect((await ann.run(["store", "upgrade"])).err).toMatch(/at level 4, old\d, old\d may not .*--level 1/);
    expect((await ann.run(["store", "upgrade", "--level", "1"])).err).toContain("at level 1, old0 may not");
    await ann.answer("store", "upgrade", "--level", "1", "--yes");
    await ann.answer("put", "before", "1");
    await ann.run(["store", "sync"]);
    expect(await old[1]!.answer("get", "before")).toBe("1");
    await ann.answer("store", "upgrade", "--yes");
    await phone.answer("join", await ann.answer("device", "add"));
    await phone.answer("put", "kept", "1");
    await phone.run(["store", "sync"]);
    await until(() => ann.answer("get", "kept"));
    await phone.stop();
    await ann.answer("device", "remove", "phone", "--force", "--yes");
    await ann.answer("put", "later", "1");
    for (const node of old) {
      await until(async () =>
        expect(await node.answer("store", "status")).toMatch(/update (?:it to go on|this node)/),
      );
      expect(await node.run(["get", "kept"])).toMatchObject({ code: 1, out: "" });
      await node.run(["store", "sync"]);
    }

    await Promise.all(old.map((node) => node.stop()));
    const updated = old.map(({ dataDirectory }) => newNode({ ...IN_PROCESS, directory: dataDirectory }));
    await Promise.all(updated.map((node) => node.start()));
    for (const node of updated) {
      await until(async () => expect(await node.digest()).toBe(await ann.digest()));
      expect(await node.answer("list")).toBe("KEY     VALUE\nbefore  1\nkept    1\nlater   1");
      expect(await node.answer("peer", "list")).toMatch(/former members:[^]*ann \(phone\)/);
    }
  });
});
