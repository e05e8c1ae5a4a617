/** Tests the second law after the operation of a cell: whatever the devices have shown must be real. */
import { problemOf } from "@lattice/app";
import { checkSaved } from "../laws/laws.ts";
import { SLOW_SYNC_MS } from "../laws/losses.ts";
import { look, pursue } from "../year/advice.ts";
import { assertNothingLost } from "../year/checks.ts";
import { membersOf, type Device } from "../year/model.ts";
import { YearViolation } from "../year/year-violation.ts";
import { accountAddress } from "./arrange.ts";
import { checkCircles, checkRowsAreBack, savedRowsOn, type SavedRows } from "./check-circles.ts";
import { writeInCircles } from "./circles.ts";
import type { Proof } from "./operations/operation.ts";
import { remediesForErrors, remediesForWarnings } from "./remedies.ts";
import { findPhrase, noteUnreal, reunite, sync, type Scene } from "./scene.ts";

export async function checkOutcome(scene: Scene, proof: Proof | undefined): Promise<void> {
  const { town, person } = scene;
  town.world.tell(undefined, "--- the outcome");
  // A sign-out has tested its promise already, and a refusal has made none.
  const mayRely =
    !scene.wasRefused && scene.cell.operation !== "signOut" && town.devices.includes(scene.device);
  const isSaved = mayRely && (await isSavedAfterWriting(scene));
  // A status cannot notice that somebody has deleted their passkeys. Only a call that asks for one can.
  const hasThrownSecretAway = scene.cell.secret === "deletedPasskey" && person.paper === undefined;
  if (isSaved && !hasThrownSecretAway) await surviveLoss(scene, await savedRowsOn(scene, scene.device));

  await reunite(scene);
  for (const device of town.devices) await look(town, device, remediesForWarnings(scene));
  await sync(scene);
  await assertAllAgree(scene);
  if (proof !== undefined) {
    await proof();
    await sync(scene);
    await assertAllAgree(scene);
  }
  await checkCircles(scene);
}

/** The person writes wherever their device lets them, and relies on what it then confirms. */
async function isSavedAfterWriting(scene: Scene): Promise<boolean> {
  const { town, device, privateRows } = scene;
  const edge = await town.open(device);
  const rows = [];
  for (const club of town.clubs) {
    if (!(await edge.show(club.id))) continue;
    const row = { table: "notes", text: town.next("row"), hasFile: false } as const;
    const id = await edge.insert(club.id, row).catch(problemOf);
    if (typeof id === "string") rows.push({ club, row: { ...row, id, device, atMs: town.world.wallMs } });
  }
  if (edge.ofApp !== undefined && (await edge.account()).state === "active") {
    privateRows.push({ text: town.next("private"), device });
    await edge.ofApp.writePrivate(privateRows.at(-1)!.text);
  }
  const messages = await writeInCircles(scene);
  await sync(scene);

  const { isSaved, problems } = await edge.account();
  // This warning says that the device's writes may not count, whoever has them.
  const mayBeCut = !isSaved && problems.some(({ code }) => code === "role-unconfirmed");
  for (const { club, row } of rows) {
    // A device that has learnt of a removal or a lower role meanwhile has taken the row back.
    const isShown = !!(await edge.show(club.id)) && (await edge.read(club.id, row)) !== undefined;
    const isConfirmed = isShown && !mayBeCut && (isSaved || (await edge.isKept(club.id)));
    club.rows.push({ ...row, isConfirmed, isByFormerWriter: club.roles.get(device.human) === "reader" });
    town.world.tell(device, `${row.text} is ${isConfirmed ? "confirmed" : "not confirmed"}`);
  }
  if (isSaved && membersOf(scene.club, "writer").includes(device.human))
    for (const [circle, text] of messages) circle.rows.push(text);
  town.world.tell(device, isSaved ? "shows as saved" : "shows as not saved");
  if (isSaved) checkSaved(town, device);
  return isSaved;
}

/** The person loses all devices, and recovers with the secret that they have, while only the keepers run. */
export async function surviveLoss(scene: Scene, inCircles: SavedRows): Promise<void> {
  const { town, person, passkeys, device: trusted } = scene;
  if (!town.usesKeepers) return await town.destroy(trusted);
  const keeper = await accountAddress(scene);
  for (const device of person.devices) await town.destroy(device);
  await town.close(...town.devices);
  passkeys.loseDevices();
  for (const each of town.keepers) each.start();
  person.isSaved = true;

  const device = (scene.device = town.newDevice(person));
  const phrase = await findPhrase(scene, device);
  if (phrase === undefined) {
    noteUnreal(scene, trusted, "saved, but the person has no secret");
    return await town.destroy(device);
  }
  await pursue({
    town,
    device,
    what: "recover",
    remedies: { ...remediesForErrors(scene), retry: () => () => sync(scene) },
    attempt: (edge, choices) => edge.recover({ ...choices, phrase, keeper }),
  });
  await sync(scene);
  await assertRowsAreBack(scene, trusted);
  await checkRowsAreBack(scene, inCircles);
  town.world.trace.count("recoveries");
}

async function assertRowsAreBack(scene: Scene, trusted: Device): Promise<void> {
  const { town, person, device, privateRows } = scene;
  const edge = device.edge!;
  for (const club of town.clubsOf(person)) {
    const rows = club.rows.filter((row, at) => row.isConfirmed && (at === 0 || row.device === trusted));
    for (const row of rows) {
      if ((await edge.read(club.id, row).catch(problemOf)) === row.text) continue;
      const cause = "saved, but a recovery lacks a row";
      const { operation } = scene.cell;
      return town.noteBreach({ law: 2, operation, cause, text: `on ${device.name}`, device, row });
    }
  }
  for (const { text } of privateRows.filter((row, at) => at === 0 || row.device === trusted))
    if (!(await edge.ofApp!.hasPrivate(text)))
      return noteUnreal(scene, device, "saved, but a recovery lacks a private row");
}

/** Most syncs take a moment, so only a cell that needs it pays for a long wait. */
async function assertAllAgree(scene: Scene): Promise<void> {
  try {
    await assertAllShowModel(scene);
  } catch (error) {
    if (!(error instanceof YearViolation)) throw error;
    scene.town.world.tell(undefined, `wait, because of ${error.message}`);
    await scene.town.world.pause(SLOW_SYNC_MS);
    await assertAllShowModel(scene);
  }
}

/** Each device shows the members and rows of the model, and no team that its person is not in. */
async function assertAllShowModel({ town }: Scene): Promise<void> {
  // The command lists devices, so it does not show somebody who has none.
  town.humans = town.humans.filter((human) => human.devices.length > 0 || town.clubsOf(human).length === 0);
  for (const device of town.devices) {
    await assertNothingLost(town, device);
    for (const club of town.clubs)
      if (!club.roles.has(device.human) && (await device.edge!.show(club.id)))
        throw new YearViolation("outsider", `${device.name} shows ${club.name}`, { device, club });
  }
}
