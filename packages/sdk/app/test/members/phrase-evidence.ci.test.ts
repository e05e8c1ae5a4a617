/** An account is saved only if its device has a reason to believe that the user still has the phrase. */
import { codeIn } from "@lattice/model";
import { expect, it } from "vitest";
import { codesOf, refusalOf, scene } from "./account-scene.ts";
import { passwordManager } from "./password-manager.ts";

type World = ReturnType<typeof scene>;
type User = Awaited<ReturnType<World["start"]>>;

/** Returns "saved", or the codes of the problems. */
async function verdictOf(user: User): Promise<string> {
  const { saved } = await user.status();
  const { warnings } = await (await user.node.account()).status();
  return saved ? "saved" : warnings.map((warning) => codeIn(warning)?.code).join();
}

/** The laptop has a team, and has given its phrase to a passkey. */
async function withPasskey(world: World, backup: ReturnType<typeof passwordManager>["backup"] = "done") {
  const laptop = await world.start("laptop");
  const team = await laptop.found("flat");
  const phrase = (await laptop.account.showPhrase())!;
  const manager = Object.assign(passwordManager(), { backup });
  await laptop.account.addPasskey();
  return { laptop, team, phrase, manager };
}

async function signIn(user: User): Promise<void> {
  expect(await user.recover({ phrase: await user.account.phraseFromPasskey() })).toEqual([]);
}

it("is unsaved after a sign-in with a passkey whose backup is invalid, until the words are typed back", async () => {
  await using world = scene();
  const { phrase } = await withPasskey(world, "invalid");
  const next = await world.start("next");
  await signIn(next);
  expect(await verdictOf(next)).toBe("phrase-unconfirmed");
  expect(await next.account.showPhrase()).toBeUndefined();
  expect(await refusalOf(next.account.link())).toBe("phrase-unconfirmed: check-phrase");

  expect(await next.account.phraseFromPasskey({ ofThisAccount: true })).toBe(phrase);
  expect(await verdictOf(next)).toBe("phrase-unconfirmed");
  await next.account.confirmPhrase(phrase);
  await signIn(next);
  expect(await verdictOf(next)).toBe("saved");
});

it("remembers a bound passkey across a failed sign-in and a restart", async () => {
  await using world = scene();
  await withPasskey(world, "never");
  const next = await world.start("next");
  const phrase = await next.account.phraseFromPasskey();
  await world.mesh.device("laptop").stop();
  await world.keeper.stop();
  expect(await refusalOf(next.recover({ phrase }))).toMatch(/^keeper-unreachable/);
  world.keeper.start();
  await world.mesh.device("next").stop();
  const restarted = await world.start("next");
  await restarted.recover({ phrase });
  expect(await verdictOf(restarted)).toBe("phrase-unconfirmed");
});

it("keeps an unsaved phrase on its device if a bound passkey signs in there", async () => {
  await using world = scene();
  const { laptop, phrase } = await withPasskey(world, "never");
  await signIn(laptop);
  expect([await laptop.account.showPhrase(), await verdictOf(laptop)]).toEqual([phrase, "phrase-unsaved"]);
});

it("follows the backup of a passkey, also of one on a phone that scans a code", async () => {
  await using world = scene();
  const { manager } = await withPasskey(world);
  const next = await world.start("next");
  manager.attachment = "cross-platform";
  await signIn(next);
  expect(await verdictOf(next)).toBe("saved");

  Object.assign(manager, { attachment: "platform", backup: "not yet" });
  const phrase = await next.account.phraseFromPasskey();
  expect(codesOf(await next.account.addPasskey({ phrase }))).toEqual(["passkey-not-synced"]);
  expect(await refusalOf(next.account.signOut({ phrase }))).toMatch(/^phrase-unconfirmed/);
  manager.backup = "done";
  await next.account.addPasskey({ phrase });
  expect(await verdictOf(next)).toBe("saved");
  await next.account.signOut({ phrase });
});

it("shows no words of an earlier account, and learns nothing from its passkey", async () => {
  await using world = scene();
  const { laptop, manager } = await withPasskey(world);
  await laptop.account.newPhrase();
  await laptop.account.addPasskey();
  manager.passkeys.pop();
  manager.backup = "never";
  expect(await refusalOf(laptop.account.phraseFromPasskey({ ofThisAccount: true }))).toBe("phrase-wrong: ");
  expect(await verdictOf(laptop)).toBe("saved");
});

it.each(["recover", "newPhrase"] as const)(
  "is unsaved after the user has gone on without the phrase, until %s",
  async (remedy) => {
    await using world = scene();
    const ann = await world.start("ann");
    const ben = await world.start("ben");
    const own = await ben.found("club");
    const shared = await ben.join(await (await ann.found("flat")).invite());
    const phrase = await ben.savePhrase();
    expect(await refusalOf(own.leave({ withoutPhrase: true }))).toMatch(/^only-owner/);
    expect(await verdictOf(ben)).toBe("saved");

    await shared.leave({ withoutPhrase: true });
    expect(await verdictOf(ben)).toBe("phrase-lost");
    expect(await refusalOf(ben.account.link())).toBe("phrase-lost: new-phrase,check-phrase");
    expect(await refusalOf(ben.account.signOut())).toBe("phrase-lost: new-phrase,check-phrase,force");

    if (remedy === "recover") await ben.recover({ phrase });
    if (remedy === "newPhrase") await ben.account.newPhrase().then(ben.savePhrase);
    expect(await verdictOf(ben)).toBe("saved");
  },
);

it("reads a synced passkey again at a sign-out, and refuses without a change if it is deleted", async () => {
  await using world = scene();
  const { laptop, team, manager } = await withPasskey(world);
  const [passkey] = manager.passkeys.splice(0);
  expect(await refusalOf(laptop.account.signOut())).toBe("passkey-cancelled: retry,give-phrase,force");
  expect(await refusalOf(team.signOut())).toBe("phrase-needed: give-phrase,check-phrase,force");
  expect([await laptop.teamNames(), await verdictOf(laptop)]).toEqual([["flat: member"], "saved"]);

  manager.passkeys.push(passkey!);
  await laptop.account.signOut();
  const next = await world.start("next");
  await signIn(next);
  manager.passkeys = [];
  expect(await refusalOf(next.account.signOut())).toMatch(/^passkey-cancelled/);
});

it.each(["passkey-unknown", "phrase-wrong"])(
  "asks for the words at a sign-out if another passkey answers: %s",
  async (code) => {
    await using world = scene();
    const { laptop, manager } = await withPasskey(world);
    await laptop.account.newPhrase();
    const phrase = (await laptop.account.showPhrase())!;
    await laptop.account.addPasskey();
    // The passkey of the earlier phrase answers now. With another key, it opens nothing.
    manager.passkeys.pop();
    if (code === "passkey-unknown") manager.passkeys[0]!.key.fill(0);
    expect(await refusalOf(laptop.account.signOut())).toBe(`${code}: give-phrase,force`);
    await laptop.account.signOut({ phrase });
  },
);

it("keeps a linked device saved if its user picks a bound passkey", async () => {
  await using world = scene();
  const { laptop, manager } = await withPasskey(world);
  const phone = await world.start("phone");
  await phone.joinAccount(await laptop.account.link());
  manager.backup = "never";
  expect(await refusalOf(phone.account.signOut())).toBe("phrase-unconfirmed: check-phrase,force");
  expect(await verdictOf(phone)).toBe("saved");

  // The phrase from that passkey does not count as typed either.
  await signIn(phone);
  expect(await refusalOf(phone.account.signOut())).toMatch(/^phrase-unconfirmed/);
  manager.backup = "done";
  await phone.account.signOut();
});
