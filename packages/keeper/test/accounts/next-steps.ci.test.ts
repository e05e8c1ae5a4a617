/** An account that is not saved says why, and the step that it names works at the first attempt. */
import { reasonOf, say } from "@lattice/model";
import { expect, it, vi } from "vitest";
import { exportOf, importInto } from "../../../../test/harness/nodes/client-steps.ts";
import type { Device } from "../../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { createRoot, get, put } from "../../../../test/harness/nodes/steps.ts";
import { started } from "../scene.ts";
import { accountOf, dataOf, founder, invited, read, savePhrase, write } from "./account-scene.ts";

const { signal } = new AbortController();

async function signOut({ node }: Device): Promise<string> {
  const account = await node.account();
  const why = await account.signOut(signal).then(() => undefined, reasonOf);
  return why === undefined ? "signed out" : say(why);
}

it("advises an encrypted copy for a store that no keeper would take", async () => {
  await using mesh = new Mesh();
  const { laptop, phrase } = await founder(mesh);
  await createRoot(laptop.node, "loose");
  await laptop.client.node.saveAccount({ phrase });
  const { warnings } = await accountOf(laptop);
  for (const text of [warnings.join(), await signOut(laptop)]) {
    expect(text).toContain("make an encrypted copy");
    expect(text).not.toContain("an admin can");
  }
});

it("tells a keeper that needs more time from one that does not answer", async () => {
  await using mesh = new Mesh();
  const { laptop, phrase } = await founder(mesh);
  await mesh.until(async () => (await accountOf(laptop)).saved);
  expect(await accountOf(laptop)).not.toHaveProperty("whyUnsaved");
  await put(dataOf(laptop, "flat"), "rent", "900");
  const { whyUnsaved } = await laptop.client.node.getAccount({});
  expect(whyUnsaved).toBe(
    'a keeper is online, but has not confirmed all of "flat" yet: try again in a moment',
  );

  await mesh.until(async () => (await accountOf(laptop)).saved);
  await mesh.keeper().stop();
  expect(await signOut(laptop)).toContain('no keeper of "flat" answers now');
  await expect(laptop.client.node.deleteAccount({ phrase })).rejects.toThrow("a member of your account:");
});

it("does not refuse a sign-out for a write that the node makes during the check", async () => {
  await using mesh = new Mesh();
  const { laptop } = await founder(mesh);
  const account = await laptop.node.account();
  const keepers = await laptop.node.keepers();
  const status = keepers.status.bind(keepers);
  // A node writes by itself too, such as a new key when another device has signed out.
  vi.spyOn(keepers, "status").mockImplementation(async (root) => {
    const statuses = await status(root);
    const data = dataOf(laptop, "flat");
    if (root === laptop.node.open("flat") && (await get(data, "late")) === undefined)
      await put(data, "late", "v");
    return statuses;
  });
  await account.assertMaySignOut(signal);
  expect(await get(dataOf(laptop, "flat"), "late")).toBe("v");
});

it.each(["root", "child"])(
  "syncs a %s at once with a keeper that was down during a restore",
  async (level) => {
    await using mesh = new Mesh();
    const { laptop, phrase } = await founder(mesh);
    const backups = [
      await exportOf(laptop, { store: "my-account" }),
      await exportOf(laptop, { store: "flat" }),
    ];
    await write(laptop, "flat", "rent", "950");
    await Promise.all([laptop.stop(), mesh.keeper().stop()]);
    const next = await started(mesh, "next");
    for (const backup of backups) await importInto(next, backup, { onlyRoot: true });
    await next.client.node.recoverAccount({ phrase });
    for (const backup of backups) await importInto(next, backup);
    await mesh.pass(20_000);
    expect((await accountOf(next)).whyUnsaved).toContain('no keeper of "flat" answers now');

    mesh.keeper().start();
    const synced = await next.node.sync(level === "root" ? next.node.open("flat") : dataOf(next, "flat"));
    expect(synced.map(({ error }) => say(error))).toContain("");
    expect(await read(next, "flat", "rent")).toBe("950");
  },
);

it("names the earlier phrase as the one that stays in a team", async () => {
  await using mesh = new Mesh();
  const { laptop } = await founder(mesh);
  const ben = await invited(mesh, laptop, "flat", "ben");
  await savePhrase(ben);
  await ben.client.node.renewAccount({});
  const { warnings } = await ben.client.node.leaveTeam({ team: "flat", phrase: await savePhrase(ben) });
  expect(warnings.join()).toContain('out of "flat": your earlier recovery phrase;');
});
