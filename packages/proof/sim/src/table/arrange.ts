/** Brings about the situation of a cell, with the calls that people would make. */
import type { Role } from "@lattice/app";
import { toHex } from "@lattice/model";
import { pursue } from "../year/advice.ts";
import { newClub } from "../year/events/teams.ts";
import { membersOf, type Device, type Human } from "../year/model.ts";
import type { Town } from "../year/town.ts";
import { hasNewPhrase, hasPasskey, isOut, type Cell } from "./cell.ts";
import { despiteStranding } from "./circles.ts";
import type { Operation } from "./operations/operation.ts";
import type { PasswordManager } from "./password-manager.ts";
import { readmit, remediesForErrors, writePhraseDown } from "./remedies.ts";
import { askOther, findPhrase, sync, type Scene, type Step } from "./scene.ts";

export async function arrange(
  town: Town,
  cell: Cell,
  { passkeys, prepare }: { passkeys: PasswordManager; prepare: Operation["prepare"] },
): Promise<Scene> {
  const scene = await foundTeam(town, cell, passkeys);
  const { person, other } = scene;
  const hasSecond = cell.device === "secondRuns" || cell.device === "secondOff";

  if (hasNewPhrase(cell)) await writePhraseDown(scene, scene.device);
  else await keepSecret(scene);
  await writeRows(scene);
  await prepare?.(scene);
  const laptop = cell.device === "behind" ? await changeToPhone(scene) : undefined;
  if (hasNewPhrase(cell)) await renewPhrase(scene);
  if (hasSecond) scene.sibling = await linkDevice(scene);
  if (cell.device === "secondOff") await town.close(scene.sibling!);

  // A keeper that is restored forgets all that follows.
  if (cell.keeper === "restored") await backUpKeeper(scene);
  await changeMembership(scene);
  if (cell.keeper === "replaced") await replaceKeeper(scene);
  // The other member could otherwise refill a keeper, or stand in for it.
  if (town.usesKeepers) await town.close(...other.devices);
  person.isSaved = town.usesKeepers && cell.keeper !== "restored" && scene.club.roles.has(person);

  const isRecovered = cell.device === "recovered" || cell.device === "behind";
  if (isRecovered) await replaceDevice(scene);
  if (laptop !== undefined) await returnTo(scene, laptop);
  if (cell.keeper === "restored" && !isRecovered) restoreKeeper(scene);
  if (cell.keeper === "down") await town.keeper.stop();
  if (cell.secret === "deletedPasskey") passkeys.deleteAll();
  return scene;
}

async function foundTeam(town: Town, cell: Cell, passkeys: PasswordManager): Promise<Scene> {
  const person = town.newHuman(cell.edge);
  const other = town.newHuman(cell.edge);
  const isFounder = cell.person === "owner" || cell.person === "renewedOwner";
  const founder = isFounder ? person : other;
  const writer = isFounder ? other : person;
  const take = async <T>({ devices }: Human, step: Step<T>): Promise<T> =>
    (await pursue({ ...step, town, device: devices[0]! }))!.result;

  const name = "team";
  const id = await take(founder, { what: "create", attempt: (edge) => edge.create(name, town.token()) });
  const club = newClub(town, { id, name, owner: founder });
  const invite = await take(founder, {
    what: "invite",
    attempt: (edge) => edge.invite(id, { role: "writer", uses: 1 }),
  });
  await take(writer, { what: "join", attempt: (edge) => edge.join(invite, {}) });
  club.roles.set(writer, "writer");
  for (const human of town.humans)
    await take(human, { what: "rename", attempt: (edge) => edge.rename(id, human.name) });
  other.paper = await take(other, { what: "savePhrase", attempt: (edge) => edge.savePhrase() });

  const device = person.devices[0]!;
  return {
    cell,
    town,
    club,
    person,
    other,
    passkeys,
    device,
    sibling: undefined,
    earlierPhrase: undefined,
    wasRefused: false,
    privateRows: [],
    circles: [],
  };
}

/** The person reaches a goal on their present device. */
async function take<T>(scene: Scene, step: Step<T>, device = scene.device): Promise<T> {
  const { town, club } = scene;
  return (await pursue({ remedies: remediesForErrors(scene), ...step, town, club, device }))!.result;
}

async function keepSecret(scene: Scene): Promise<void> {
  const { cell, passkeys } = scene;
  if (!hasPasskey(cell)) return await writePhraseDown(scene, scene.device);
  passkeys.syncs = cell.secret !== "boundPasskey";
  await take(scene, { what: "addPasskey", attempt: (edge) => edge.ofApp!.addPasskey({}) });
}

async function writeRows(scene: Scene): Promise<void> {
  const { town, club, device, privateRows } = scene;
  const row = { table: "notes", text: town.next("row"), hasFile: false } as const;
  const id = await take(scene, { what: "insert", attempt: (edge) => edge.insert(club.id, row) });
  club.rows.push({ ...row, id, device, atMs: town.world.wallMs, isConfirmed: true });
  const { ofApp } = await town.open(device);
  if (ofApp !== undefined) {
    privateRows.push({ text: town.next("private"), device });
    await ofApp.writePrivate(privateRows.at(-1)!.text);
  }
  await sync(scene);
}

async function linkDevice(scene: Scene): Promise<Device> {
  const link = await take(scene, { what: "linkDevice", attempt: (edge) => edge.linkDevice() });
  const device = scene.town.newDevice(scene.person);
  await take(scene, { what: "joinAccount", attempt: (edge) => edge.joinAccount(link) }, device);
  await sync(scene);
  return device;
}

/** The person goes on with a second device. Returns the first, which stays off. */
async function changeToPhone(scene: Scene): Promise<Device> {
  const laptop = scene.device;
  scene.device = await linkDevice(scene);
  await scene.town.close(laptop);
  return laptop;
}

async function renewPhrase(scene: Scene): Promise<void> {
  losePhrase(scene);
  await take(scene, { what: "newPhrase", attempt: (edge, choices) => edge.newPhrase(choices) });
  await keepSecret(scene);
  await sync(scene);
}

export function losePhrase(scene: Scene): void {
  const { person, passkeys } = scene;
  scene.earlierPhrase = person.paper;
  person.paper = undefined;
  person.phraseInPasskey = undefined;
  person.hasLostPaper = true;
  passkeys.deleteAll();
  for (const device of person.devices) device.outranksPaper = true;
}

async function changeMembership(scene: Scene): Promise<void> {
  const { cell, club, person } = scene;
  const member = person.name;
  const become = async (role: Role | undefined): Promise<void> => {
    if (role === undefined) club.roles.delete(person);
    else club.roles.set(person, role);
    // A readmission restores only the person's chats.
    if (role === undefined)
      for (const { ref, people } of scene.circles) if ("name" in ref) people.delete(person);
    await sync(scene);
  };
  if (cell.person === "reader") {
    await askOther(scene, {
      what: "setRole",
      attempt: (edge) => edge.setRole(club.id, { member, role: "reader" }),
    });
    await become("reader");
  }
  if (cell.person === "removed" || cell.person === "readmitted") {
    await askOther(scene, {
      what: "remove",
      attempt: (edge) => despiteStranding({}, (choices) => edge.remove(club.id, { ...choices, member })),
    });
    await become(undefined);
  }
  if (cell.person === "readmitted") {
    await readmit(scene);
    await become("writer");
  }
  if (cell.person === "left") {
    await take(scene, { what: "leave", attempt: (edge, choices) => edge.leave(club.id, choices) });
    await become(undefined);
  }
}

async function backUpKeeper(scene: Scene): Promise<void> {
  const { keeper } = scene.town;
  await keeper.stop();
  keeper.backUp();
  keeper.start();
  await sync(scene);
  await writeRows(scene);
}

/** The person's device is still connected, and has receipts for writes that the keeper no longer has. */
function restoreKeeper({ town: { keeper, world } }: Scene): void {
  world.tell(keeper, "is restored from its backup");
  keeper.rollBack();
  keeper.start();
}

/** The former keeper goes on running, and tells devices of the change. */
async function replaceKeeper(scene: Scene): Promise<void> {
  const { town, club } = scene;
  const keeper = toHex(town.keeper.signer.publicKey);
  const admin = membersOf(club, "admin")[0]!.devices.find(({ edge }) => edge !== undefined)!;
  club.keeper = town.keeper = town.keepers[1];
  await take(scene, { what: "addKeeper", attempt: (edge) => edge.addKeeper(club.id, town.token()) }, admin);
  await sync(scene);
  const attempt: Step<unknown>["attempt"] = (edge) => edge.removeKeeper(club.id, { keeper, force: true });
  await take(scene, { what: "removeKeeper", attempt }, admin);
  await sync(scene);
}

/** The person loses their device, and recovers on a new one. Without a keeper, the old one serves that before it goes. */
async function replaceDevice(scene: Scene): Promise<void> {
  const { cell, town, person, device: lost } = scene;
  const keeper = await accountAddress(scene);
  if (town.usesKeepers) await town.close(lost);
  if (cell.keeper === "restored") {
    restoreKeeper(scene);
    // Neither the keeper nor a device of the person has the later rows now.
    scene.club.rows.splice(1);
    scene.privateRows.splice(1);
  }
  const device = town.newDevice(person);
  const phrase = (await findPhrase(scene, device))!;
  await take(
    scene,
    { what: "recover", attempt: (edge, choices) => edge.recover({ ...choices, phrase, keeper }) },
    device,
  );
  await town.destroy(lost);
  scene.sibling = lost;
  scene.device = device;
}

/** What a recovery asks. The account of somebody without a team has not followed that team to its next keeper. */
export async function accountAddress({ town, person, device, cell }: Scene): Promise<string> {
  // An app has no call for the link of its account.
  if (!town.usesKeepers) return (await device.host.client!.store.link({ store: "my-account" })).link;
  return (isOut(cell) && town.clubsOf(person).length === 0 ? town.keepers[0] : town.keeper).address();
}

async function returnTo(scene: Scene, laptop: Device): Promise<void> {
  const { town } = scene;
  await sync(scene);
  if (town.usesKeepers) await town.close(scene.device);
  scene.device = laptop;
  await town.goOnline(laptop);
}
