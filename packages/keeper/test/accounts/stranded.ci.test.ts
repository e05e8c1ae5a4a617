/** The status and the backup of a device that was offline when its person left a team, or was removed from it. */
import { expect, it } from "vitest";
import { exportOf, importInto } from "../../../../test/harness/nodes/client-steps.ts";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { get, put } from "../../../../test/harness/nodes/steps.ts";
import { started } from "../scene.ts";
import {
  accountOf,
  createTeam,
  dataOf,
  findingsOf,
  founder,
  invited,
  linked,
  savePhrase,
  teamsOf,
  write,
} from "./account-scene.ts";

const ENDINGS = ["has left", "was removed"] as const;

/** Ben also has a team of his own, so that the keeper goes on holding his account. */
async function phoneThatIsOut(
  mesh: Mesh,
  { ending, writesOffline }: { ending: (typeof ENDINGS)[number]; writesOffline: boolean },
) {
  const { laptop: ann } = await founder(mesh);
  const ben = await invited(mesh, ann, "flat", "ben");
  await createTeam(mesh, ben, "diary");
  const phrase = await savePhrase(ben);
  const phone = await linked(mesh, ben, "phone");
  await write(phone, "flat", "rent");
  await mesh.pass(10_000);

  const routes = ["keeper", ann.name, ben.name].flatMap((other): [string, string][] => [
    [phone.name, other],
    [other, phone.name],
  ]);
  for (const route of routes) mesh.network.cut(...route);
  if (writesOffline) await put(dataOf(phone, "flat"), "water", "30");
  if (ending === "has left") await ben.client.node.leaveTeam({ team: "flat", phrase, force: true });
  else await ann.client.store.revoke({ store: "flat", member: "ben", force: true });
  await mesh.pass(10_000);
  for (const route of routes) mesh.network.heal(...route);
  await mesh.until(() => expect(findingsOf(phone)).toContain("has removed"), 120_000);
  await mesh.pass(30_000);
  return { ben, phone, phrase };
}

it.each(ENDINGS)(
  "is not saved while it has the only copy of a write, after its person %s",
  async (ending) => {
    await using mesh = new Mesh();
    const { phone } = await phoneThatIsOut(mesh, { ending, writesOffline: true });
    const { saved, devices, teams, unlistedTeams, warningCodes } = await accountOf(phone);
    expect([saved, devices.some(({ hasEverything }) => hasEverything)]).toEqual([false, false]);
    expect([...teams, ...unlistedTeams].filter(({ stranded }) => stranded)).toMatchObject([{ name: "flat" }]);
    expect(warningCodes).toContain("team-ended");
  },
);

it.each(ENDINGS)("is saved if it had passed everything on before its person %s", async (ending) => {
  await using mesh = new Mesh();
  const { phone } = await phoneThatIsOut(mesh, { ending, writesOffline: false });
  expect(await accountOf(phone)).toMatchObject({ saved: true, unlistedTeams: [], backupGaps: [] });
});

it("gets its last writes back from a backup, although the team refuses the phrase", async () => {
  await using mesh = new Mesh();
  const { ben, phone, phrase } = await phoneThatIsOut(mesh, { ending: "was removed", writesOffline: true });
  expect((await accountOf(phone)).backupGaps).toEqual([]);
  const next = await started(mesh, "next");
  for (const store of ["my-account", "flat"]) await importInto(next, await exportOf(phone, { store }));
  await Promise.all([ben.stop(), phone.stop()]);

  expect((await next.client.node.recoverAccount({ phrase })).failures).toEqual([]);
  await mesh.until(async () => expect(await teamsOf(next)).toContain("flat: ended"), 120_000);
  expect(await get(dataOf(next, "flat"), "water")).toBe("30");
});

it("does not vouch for a backup that shows the removal of its person", async () => {
  await using mesh = new Mesh();
  const { laptop: ann } = await founder(mesh);
  const ben = await invited(mesh, ann, "flat", "ben");
  await savePhrase(ben);
  await ann.client.store.revoke({ store: "flat", member: "ben", force: true });
  await importInto(ben, await exportOf(ann, { store: "flat" }));
  expect((await accountOf(ben)).backupGaps).toEqual([expect.stringContaining("flat: you are out of it")]);
});
