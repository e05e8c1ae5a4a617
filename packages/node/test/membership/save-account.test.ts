/** Saving with a phrase finds the account that the phrase has, and creates one only if there is none. */
import { codeIn, reasonOf } from "@lattice/model";
import { expect, it } from "vitest";
import { join } from "../../../../test/harness/nodes/client-steps.ts";
import type { Device } from "../../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { stranger } from "../scenes/scene.ts";

/** The laptop has an account with two teams on a keeper. The phone is in the team "flat", and has no account. */
async function laptopAndPhone(mesh: Mesh): Promise<{ phone: Device; phrase: string }> {
  const keeper = mesh.keeper();
  keeper.start();
  const { client } = await stranger(mesh, "laptop");
  const phone = await stranger(mesh, "phone");
  for (const name of ["flat", "work"]) await client.node.createTeam({ name, keeper: keeper.token() });
  const { phrase } = await client.node.showPhrase({});
  await client.node.confirmPhrase({ phrase });
  await join(phone, (await client.store.addDevice({ store: "flat" })).token);
  return { phone, phrase };
}

async function teamsOf({ client }: Device): Promise<string[]> {
  return (await client.node.getAccount({})).teams.map(({ name }) => name).sort();
}

async function refusalOf(call: Promise<unknown>): Promise<string | undefined> {
  return await call.then(
    () => undefined,
    (error: unknown) => codeIn(reasonOf(error))?.code,
  );
}

it("changes nothing while a keeper that may have the account does not answer", async () => {
  await using mesh = new Mesh();
  const { phone, phrase } = await laptopAndPhone(mesh);
  const account = await phone.node.account();
  mesh.cut(phone, mesh.keeper());
  expect(await refusalOf(account.save({ phrase }))).toBe("keeper-unreachable");
  expect([account.exists, phone.node.people.hasPhrase]).toEqual([false, false]);

  mesh.heal(phone, mesh.keeper());
  await account.save({ phrase });
  expect(await teamsOf(phone)).toEqual(["flat", "work"]);
});

it("keeps an implicit account while a keeper that may have the other one does not answer", async () => {
  await using mesh = new Mesh();
  mesh.keeper().start();
  const phone = await stranger(mesh, "phone");
  const account = await phone.node.account();
  await account.createRoot({ name: "notes", isEncrypted: true });
  await phone.client.store.addKeeper({ store: "notes", token: mesh.keeper().token() });
  const implicit = account.open().genesisHash;
  const phrase = await phone.node.people.newPhrase();
  mesh.cut(phone, mesh.keeper());
  expect(await refusalOf(account.save({ phrase }))).toBe("keeper-unreachable");
  expect(await refusalOf(phone.node.people.create({ phrase }))).toBe("keeper-unreachable");
  expect(account.open().genesisHash).toEqual(implicit);

  await phone.node.people.create({ phrase, force: true });
  expect(account.open().genesisHash).not.toEqual(implicit);
});

it("takes the user's phrase even if an earlier call has drawn one for an empty account", async () => {
  await using mesh = new Mesh();
  const node = await mesh.node("tablet");
  const account = await node.account();
  await account.save({});
  const phrase = await node.people.newPhrase();
  await account.save({ phrase });
  expect(account.unsavedPhrase).toBeUndefined();
  await expect(account.confirmPhrase(phrase)).resolves.toBeUndefined();
});
