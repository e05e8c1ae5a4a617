import { createHmac } from "node:crypto";
import { expect, it } from "vitest";
import { entropyOfPhrase, passkeyBoxes, writeBox } from "../../../../../test/harness/nodes/passkey-parts.ts";
import { codesOf, refusalOf, scene } from "./account-scene.ts";
import { passwordManager } from "./password-manager.ts";

it("brings back all teams in an empty browser, from a keeper that has restarted and knows no secret", async () => {
  await using world = scene({ hasKeeperDirectories: true });
  const laptop = await world.start("laptop");
  const next = await world.start("next");
  expect(await laptop.account.canUsePasskeys()).toBe(false);
  expect(await refusalOf(next.account.phraseFromPasskey())).toBe("passkey-unsupported: ");
  await Promise.all([laptop.found("flat"), laptop.found("club")]);
  const manager = passwordManager();
  const phrase = (await laptop.account.showPhrase())!;
  expect(await laptop.account.addPasskey()).toEqual([]);
  expect(await laptop.account.showPhrase()).toBeUndefined();
  expect(await laptop.account.status.ready()).toMatchObject({ isSaved: true, passkeyCount: 1 });
  const secret = createHmac("sha256", manager.passkeys[0]!.key).update("lattice/passkey/1").digest();
  expect(await world.keeper.leaked([phrase, entropyOfPhrase(phrase), secret])).toEqual([]);
  await world.keeper.stop();
  expect(await laptop.account.phraseFromPasskey()).toBe(phrase);
  await world.mesh.device("laptop").stop();
  expect(await refusalOf(next.account.phraseFromPasskey())).toMatch(/^keeper-unreachable: retry/);
  world.keeper.start();
  expect(await next.recover({ phrase: await next.account.phraseFromPasskey() })).toEqual([]);
  expect(await next.teamNames()).toEqual(["club: member", "flat: member"]);
});

it("keeps the phrase on the device until a sign-in would work", async () => {
  await using world = scene();
  const { account, found } = await world.start("laptop");
  await found("flat");
  const manager = passwordManager();
  const phrase = await account.showPhrase();
  for (manager.prf of ["never", "unstable"] as const)
    expect(await refusalOf(account.addPasskey())).toBe("passkey-unsupported: ");
  expect(manager.passkeys).toEqual([]);
  Object.assign(manager, { prf: "at sign-in", backup: "never" });
  expect(codesOf(await account.addPasskey())).toEqual(["passkey-not-synced"]);
  manager.backup = "done";
  await world.keeper.stop();
  expect(await refusalOf(account.addPasskey())).toMatch(/^keeper-unreachable: retry/);
  expect(await account.showPhrase()).toBe(phrase);
  world.keeper.start();
  expect(await account.addPasskey()).toEqual([]);
  expect([await account.showPhrase(), manager.passkeys.length]).toEqual([undefined, 2]);
  expect(await refusalOf(account.addPasskey())).toBe("phrase-needed: give-phrase");
  expect(await account.addPasskey({ phrase: await account.phraseFromPasskey() })).toEqual([]);
  expect((await account.status.ready()).passkeyCount).toBe(3);
});

it("keeps a new passkey however often its read fails, and retries with it", async () => {
  await using world = scene();
  const { account, found } = await world.start("laptop");
  await found("flat");
  const manager = passwordManager();
  const phrase = await account.showPhrase();
  for (manager.readError of ["NotAllowedError", "UnknownError", "NotReadableError", "InvalidStateError"]) {
    expect(await refusalOf(account.addPasskey())).toBe("passkey-cancelled: retry");
    expect([await account.showPhrase(), manager.passkeys.length]).toEqual([phrase, 1]);
  }
  manager.readError = undefined;
  expect(await account.addPasskey()).toEqual([]);
  expect([await account.phraseFromPasskey(), manager.passkeys.length]).toEqual([phrase, 1]);
});

it("finds out that a secret varies, also if only a retry can read it", async () => {
  await using world = scene();
  const { account, found } = await world.start("laptop");
  await found("flat");
  const manager = Object.assign(passwordManager(), { prf: "unstable" });
  manager.readError = "NotAllowedError";
  expect(await refusalOf(account.addPasskey())).toBe("passkey-cancelled: retry");
  manager.readError = undefined;
  expect(await refusalOf(account.addPasskey())).toBe("passkey-unsupported: ");
  expect(manager.passkeys).toEqual([]);
});

it("relies on no passkey that was deleted between two attempts, and on no keeper that will drop the account", async () => {
  await using world = scene();
  const { account, found } = await world.start("laptop");
  const team = await found("flat");
  const manager = passwordManager();
  await team.destroy();
  expect(await refusalOf(account.addPasskey())).toBe("passkey-not-kept: retry,confirm-phrase");
  await found("club");
  manager.passkeys = [];
  expect(await refusalOf(account.addPasskey())).toBe("passkey-cancelled: retry");
  expect(await account.showPhrase()).toBeDefined();
  expect(await account.addPasskey()).toEqual([]);
});

it("works after a stolen older device has cut the box and written a false one", async () => {
  await using world = scene();
  const stolen = await world.start("stolen");
  const phone = await world.start("phone");
  const next = await world.start("next");
  await stolen.found("flat");
  const phrase = await stolen.savePhrase();
  await phone.joinAccount(await stolen.account.link());
  passwordManager();
  await phone.account.addPasskey({ phrase });
  await world.mesh.pass(5_000);
  const root = (await stolen.node.account()).open();
  await writeBox(root, { ...passkeyBoxes(root)[0]!, sealed: new Uint8Array(64) });
  await stolen.account.removeDevice("phone", { since: 1, force: true });
  expect(await next.account.phraseFromPasskey()).toBe(phrase);
});

it("knows no passkey of another account, and counts none after a new phrase", async () => {
  await using world = scene();
  const laptop = await world.start("laptop");
  const next = await world.start("next");
  await laptop.found("flat");
  const manager = passwordManager();
  expect(await refusalOf(next.account.phraseFromPasskey())).toBe("passkey-cancelled: retry");
  await laptop.account.addPasskey();
  for (const change of [
    { key: Buffer.alloc(32) },
    { handle: new Uint8Array(48) },
    { handle: new Uint8Array(8) },
  ]) {
    manager.passkeys.push({ ...manager.passkeys[0]!, ...change });
    expect(await refusalOf(next.account.phraseFromPasskey())).toBe("passkey-unknown: give-phrase");
  }
  expect(codesOf(await laptop.account.newPhrase())).toContain("passkeys-not-moved");
  expect(await laptop.account.status.ready()).toMatchObject({ isSaved: false, passkeyCount: 0 });
  await laptop.account.addPasskey();
  await next.recover({ phrase: await next.account.phraseFromPasskey() });
  expect(await next.teamNames()).toEqual(["flat: member"]);
});
