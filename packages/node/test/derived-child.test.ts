import { kvstore } from "@lattice/kvstore";
import { sha256, toHex, utf8, type Hlc } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { createRoot, share } from "../../../test/harness/nodes/steps.ts";
import { derivedGenesis } from "../src/stores/derived-genesis.ts";
import { exported, imported } from "./backups.ts";

describe("a child with a derived id", () => {
  it("has the same genesis in every release", () => {
    const parent = { hash: sha256(utf8("parent")), timestamp: (1n << 56n) as Hlc };
    expect(toHex(derivedGenesis({ parent, name: "docs", type: kvstore, generation: 0 }).hash)).toBe(
      "418ef8314d7508a2b96762ca06591b02f75aef70eda72937e32b3cb83eac0368",
    );
  });

  it("still waits for a sync after a restore, although it is asked for again", async () => {
    await using mesh = new Mesh();
    const ann = await mesh.node("ann");
    const root = await createRoot(ann);
    const wanted = { name: "docs", type: kvstore.type };
    await ann.ensureChild({ ...wanted, parent: root });
    await share(ann, root, await mesh.node("ben"));
    const file = await exported(ann);
    const fresh = await mesh.node("fresh");
    await imported(fresh, file);
    const { store } = await fresh.ensureChild({ ...wanted, parent: fresh.open("notes") });
    expect(store!.gate.find("restored")).toEqual({ kind: "restored" });
  });

  it("gets a successor when it is destroyed", async () => {
    await using mesh = new Mesh();
    const node = await mesh.node("ann");
    const wanted = { name: "docs", type: kvstore.type, parent: await createRoot(node) };
    const first = await node.ensureChild(wanted);
    await node.lifecycle.setStatus(first, "destroyed");
    const second = await node.ensureChild(wanted);
    expect(second.row.id).not.toEqual(first.row.id);
    expect((await node.ensureChild(wanted)).row.id).toEqual(second.row.id);
    expect(node.resolve("docs").row.id).toEqual(second.row.id);
  });
});
