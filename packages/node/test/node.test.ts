import { createGenesis } from "@lattice/kernel";
import { HybridClock, sha256, toHex, utf8 } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { Role } from "@lattice/systemstore";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { codeOf } from "../../../test/harness/code-of.ts";
import {
  createChild,
  createRoot,
  get,
  invite,
  put,
  redeem,
  share,
} from "../../../test/harness/nodes/steps.ts";

describe("two nodes", () => {
  it("exchange what they wrote while they were disconnected", async () => {
    await using mesh = new Mesh();
    const alice = await mesh.node("alice");
    const bob = await mesh.node("bob");
    const hers = await createRoot(alice);
    const his = await share(alice, hers, bob);
    mesh.cut(alice, bob);
    await put(hers, "a", "from alice");
    await put(his, "b", "from bob");
    await put(hers, "both", "alice's");
    await put(his, "both", "bob's");
    mesh.heal(alice, bob);
    await bob.sync(his);
    expect(await get(hers, "b")).toBe("from bob");
    expect(await get(his, "a")).toBe("from alice");
    expect(await get(hers, "both")).toBe(await get(his, "both"));
    expect(toHex(hers.state!.digest())).toBe(toHex(his.state!.digest()));
  });

  it("send new writes immediately", async () => {
    await using mesh = new Mesh();
    const alice = await mesh.node("alice");
    const bob = await mesh.node("bob");
    const hers = await createRoot(alice);
    const his = await share(alice, hers, bob);
    await put(hers, "k", "v");
    await mesh.until(async () => (await get(his, "k")) === "v");
    expect(toHex(his.state!.digest())).toBe(toHex(hers.state!.digest()));
  });

  it("share a child store, with the same roles as in its parent", async () => {
    await using mesh = new Mesh();
    const alice = await mesh.node("alice");
    const bob = await mesh.node("bob");
    const hers = await createRoot(alice);
    await share(alice, hers, bob);
    const child = await createChild(alice, hers);
    await put(child, "k", "v");
    await mesh.until(() => bob.entries().length === 2);
    const bobs = bob.open("child");
    await bob.sync(bobs);
    await mesh.until(async () => (await get(bobs, "k")) === "v");
    await put(bobs, "k2", "from bob");
    await mesh.until(async () => (await get(child, "k2")) === "from bob");
    expect(toHex(child.state!.digest())).toBe(toHex(bobs.state!.digest()));
  });
});

it("a mistyped store name gets a suggestion", async () => {
  await using mesh = new Mesh();
  const node = await mesh.node("ann");
  await createRoot(node, "journal");
  expect(() => node.resolve("jurnal")).toThrow('no store named "jurnal"; did you mean "journal"?');
  expect(() => node.resolve("nowhere")).toThrow('there is no store "nowhere": see the list of stores');
});

describe("a child store", () => {
  it("is created only if its genesis names the parent that announces it", async () => {
    await using mesh = new Mesh();
    const ann = await mesh.node("ann");
    const bob = await mesh.node("bob");
    const store = await createRoot(ann);
    const other = await createRoot(ann, "other");
    await share(ann, store, bob);
    const signer = mesh.signer("ann");
    const before = [ann, bob].map((node) => node.entries().length);
    for (const parent of [other.genesisHash, sha256(utf8("none")), undefined]) {
      const genesis = createGenesis({
        type: store.type,
        signer,
        hlc: new HybridClock(mesh.clock),
        random: mesh.random,
        parent,
      });
      const { body: genesisBody, signature } = genesis;
      const childAdd = { genesisBody, genesisSignature: signature!, alias: "strange" };
      await store.submitSystem({ oneofKind: "childAdd", childAdd });
    }
    await createChild(ann, store, "real");
    await mesh.until(() => bob.entries().length > before[1]!);
    expect([ann, bob].map((node) => node.entries().length)).toEqual(before.map((count) => count + 1));
  });
});

describe("a third node", () => {
  it("learns about the second through the first, and reaches it without the first", async () => {
    await using mesh = new Mesh();
    const alice = await mesh.node("alice");
    const bob = await mesh.node("bob");
    const carol = await mesh.node("carol");
    const hers = await createRoot(alice);
    const bobs = await share(alice, hers, bob);
    const carols = await share(alice, hers, carol);
    mesh.cut(alice, carol);
    mesh.cut(alice, bob);
    await bob.sync(bobs);
    await put(bobs, "k", "v");
    await mesh.until(async () => (await get(carols, "k")) === "v");
    expect(toHex(bobs.state!.digest())).toBe(toHex(carols.state!.digest()));
  });
});

describe("an invite", () => {
  it("admits one node, which can use it again", async () => {
    await using mesh = new Mesh();
    const alice = await mesh.node("alice");
    const bob = await mesh.node("bob");
    const carol = await mesh.node("carol");
    const store = await createRoot(alice);
    const token = await invite(alice, store);
    await redeem(bob, token);
    expect(await codeOf(redeem(carol, token))).toBe("invite-used");
    await redeem(bob, token);
  });

  it("is rejected if it is damaged or incomplete", async () => {
    await using mesh = new Mesh();
    const alice = await mesh.node("alice");
    const bob = await mesh.node("bob");
    const store = await createRoot(alice);
    const { token } = await alice.invite(store, { role: Role.WRITER, expiresInMs: 1 });

    expect(await codeOf(redeem(bob, `${token.slice(0, -1)}${token.endsWith("a") ? "b" : "a"}`))).toBe(
      "invite-invalid",
    );
    expect(await codeOf(redeem(bob, "lattice1"))).toBe("invite-invalid");
  });

  it("for a reader does not permit writes", async () => {
    await using mesh = new Mesh();
    const alice = await mesh.node("alice");
    const bob = await mesh.node("bob");
    const hers = await createRoot(alice);
    await put(hers, "k", "v");
    const his = await share(alice, hers, bob, Role.READER);
    expect(await get(his, "k")).toBe("v");
    expect(await codeOf(put(his, "k", "w"))).toBe("permission-denied");
  });
});

describe("a node that restarts", () => {
  it("has its stores and finds its peers", async () => {
    await using mesh = new Mesh();
    const alice = await mesh.node("alice");
    const bob = await mesh.node("bob");
    const hers = await createRoot(alice);
    await share(alice, hers, bob);
    await bob.close();
    await put(hers, "k", "v");
    const again = await mesh.node("bob");
    const his = again.open("notes");
    await mesh.until(async () => (await get(his, "k")) === "v");
    expect(toHex(his.state!.digest())).toBe(toHex(hers.state!.digest()));
  });
});
