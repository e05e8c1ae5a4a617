/** A device has used a link whose maker was off, so it is in the account and in none of its teams. */
import { expect, it } from "vitest";
import { Mesh } from "../harness/nodes/mesh.ts";
import { founder, invited } from "../../packages/keeper/test/accounts/account-scene.ts";
import { started } from "../../packages/keeper/test/scene.ts";
import { findArrivedStore } from "../../packages/handle/src/host/find-store.ts";
import { DEVICE_WORDS } from "../../packages/handle/src/host/index.ts";

it("does not say that it has no team, and finds the team once the maker has been online", async () => {
  await using mesh = new Mesh({ syncsBriefly: true });
  const { laptop } = await founder(mesh);
  const { type } = laptop.node.resolve("flat").row;
  const { token: link } = await laptop.client.node.linkDevice({});
  await laptop.stop();
  const phone = await started(mesh, "phone");
  expect(await phone.client.node.joinAccount({ link })).toMatchObject({ done: false });
  const find = (store?: string) =>
    findArrivedStore(
      { node: phone.node, words: DEVICE_WORDS },
      { store, type },
      new AbortController().signal,
    );

  const arriving = {
    code: "unavailable",
    message: expect.stringContaining('team "flat" is not on this device'),
  };
  await expect(find()).rejects.toMatchObject(arriving);
  await expect(find("flat")).rejects.toMatchObject(arriving);
  await expect(find("other")).rejects.toMatchObject({ code: "not-found" });

  // Both are short jobs, which never run at the same time.
  await phone.stop();
  await (await laptop.start()).lastSync();
  await laptop.stop();
  await phone.start();
  expect(phone.node.storeName(await find())).toBe("flat");
});

it("a short job says that it has no team only after it has asked a keeper of its account", async () => {
  await using mesh = new Mesh({ syncsBriefly: true });
  const { laptop } = await founder(mesh);
  const wanted = { store: undefined, type: laptop.node.resolve("flat").row.type };
  await laptop.client.store.destroy({ store: "flat" });
  await laptop.node.lastSync();
  const find = async () =>
    findArrivedStore(
      { node: await laptop.start(), words: DEVICE_WORDS },
      wanted,
      new AbortController().signal,
    );
  await expect(find()).rejects.toMatchObject({ code: "not-found" });
  await mesh.keeper().stop();
  await expect(find()).rejects.toMatchObject({ code: "unavailable", details: { cause: "arriving" } });
});

it("a short job that its account has removed does not wait for a team", async () => {
  await using mesh = new Mesh({ syncsBriefly: true });
  const { laptop } = await founder(mesh);
  const wanted = { store: undefined, type: laptop.node.resolve("flat").row.type };
  const phone = await started(mesh, "phone");
  await phone.client.node.joinAccount({ link: (await laptop.client.node.linkDevice({})).token });
  await mesh.pass(5_000);
  await laptop.client.node.removeFromAccount({ device: "phone" });
  await mesh.pass(5_000);

  const host = { node: await phone.start(), words: DEVICE_WORDS };
  const finding = findArrivedStore(host, wanted, new AbortController().signal);
  await expect(finding).rejects.toMatchObject({ code: "not-found" });
});

it("a short job finds the team into which it was readmitted since its last run", async () => {
  await using mesh = new Mesh({ syncsBriefly: true });
  const { laptop: ann } = await founder(mesh);
  const wanted = { store: undefined, type: ann.node.resolve("flat").row.type };
  const ben = await invited(mesh, ann, "flat", "ben");
  const find = async () =>
    findArrivedStore({ node: await ben.start(), words: DEVICE_WORDS }, wanted, new AbortController().signal);
  await ann.client.store.revoke({ store: "flat", member: "ben", force: true });
  await mesh.pass(5_000);
  await expect(find()).rejects.toMatchObject({ code: "not-found" });

  await ben.stop();
  await ann.client.store.readmit({ store: "flat", member: "ben" });
  await mesh.pass(5_000);
  await ann.stop();
  const found = await find();
  expect(ben.node.storeName(found)).toBe("flat");
});
