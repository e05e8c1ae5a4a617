/** Tests the laws in the circles of a cell. */
import type { Problem } from "@lattice/app";
import { pursue } from "../year/advice.ts";
import type { ShownCircle, WayIn } from "../year/edges/circle-edge.ts";
import type { Device } from "../year/model.ts";
import { isInside, setOnBoard, showCircle } from "./circles.ts";
import { remediesForErrors } from "./remedies.ts";
import { findPhrase, noteUnreal, sync, type Scene, type SceneCircle } from "./scene.ts";

/** The rows that each circle must have after a recovery. */
export type SavedRows = ReadonlyMap<SceneCircle, readonly string[]>;

/** "Saved" covers the rows of a chat. A named circle may have older rows, whose key the person is still to get. */
export async function savedRowsOn(scene: Scene, device: Device): Promise<SavedRows> {
  const saved = new Map<SceneCircle, readonly string[]>();
  for (const circle of scene.circles.filter((each) => isInside(scene, each, device.human))) {
    const shown = "name" in circle.ref ? (await showCircle(scene, circle, device)).texts : circle.rows;
    saved.set(
      circle,
      circle.rows.filter((text) => shown.includes(text)),
    );
  }
  return saved;
}

/** Only the keepers run, and the person does nothing but recover. */
export async function checkRowsAreBack(scene: Scene, saved: SavedRows): Promise<void> {
  for (const [circle, rows] of saved) {
    const { texts } = await showCircle(scene, circle, scene.device);
    if (rows.every((text) => texts.includes(text))) scene.town.world.trace.count("circles recovered");
    else noteUnreal(scene, scene.device, "saved, but a recovery lacks a circle's row");
  }
}

/** All devices run and have synced. Each must show the model, at the latest after its user has followed its advice. */
export async function checkCircles(scene: Scene): Promise<void> {
  const { town, club, circles } = scene;
  const devices = town.devices.filter(({ human }) => club.roles.has(human));
  for (const circle of circles) {
    // Advice can bring an outsider back, so the people come first.
    for (const device of devices) await checkPeople(scene, circle, device);
    for (const device of devices)
      if (isInside(scene, circle, device.human)) await checkRows(scene, circle, device);
  }
}

async function checkPeople(scene: Scene, circle: SceneCircle, device: Device): Promise<void> {
  const { people, texts } = await showCircle(scene, circle, device);
  const wanted = [...circle.people].filter((human) => isInside(scene, circle, human)).map(({ name }) => name);
  if (people.toSorted().join() !== wanted.toSorted().join())
    noteDifference(scene, device, "a device shows the wrong people in a circle");
  if (!isInside(scene, circle, device.human) && texts.length > 0)
    noteDifference(scene, device, "an outsider reads a circle");
}

async function checkRows(scene: Scene, circle: SceneCircle, device: Device): Promise<void> {
  const { texts, state } = await followAdvice(scene, circle, device);
  if (state !== "waiting" && !circle.rows.every((text) => texts.includes(text)))
    noteDifference(scene, device, `a circle is ${state}, and lacks a row`);
  if (circle.cleared.some((text) => texts.includes(text)))
    noteDifference(scene, device, "a circle has a row that was cleared");
}

async function followAdvice(scene: Scene, circle: SceneCircle, device: Device): Promise<ShownCircle> {
  const before = await showCircle(scene, circle, device);
  if (before.state !== "waiting") return before;
  if (before.wayIn !== undefined) await STEPS[before.wayIn](scene, device);
  await sync(scene);
  const after = await showCircle(scene, circle, device);
  judgeAdvice(scene, device, { before, after });
  return after;
}

/** Call this after the person has taken the way that `before` names. */
export function judgeAdvice(
  { town }: Scene,
  device: Device,
  { before, after }: { readonly before: ShownCircle; readonly after: ShownCircle },
): void {
  const way = before.wayIn ?? "none";
  town.world.trace.count(`followed ${way} into a circle`);
  if (after.state === "open") return;
  const cause = `the advice "${way}" does not open the circle`;
  town.noteBreach({ law: 3, operation: "access", cause, text: `on ${device.name}`, device });
}

const STEPS: Readonly<Record<WayIn, (scene: Scene, device: Device) => Promise<unknown>>> = {
  "own phrase": enterPhrase,
  wait: sync,
  "their phrase": (scene, device) => enterPhrase(scene, partnerOf(scene, device).devices[0]!),
  "add again": (scene, device) => setOnBoard(scene, partnerOf(scene, device), { isIn: true }),
};

async function enterPhrase(scene: Scene, device: Device): Promise<void> {
  if (device.human !== scene.person) return void (await unlock(scene, device, device.human.paper));
  await tryEarlierPhrase(scene, device, await unlock(scene, device, await findPhrase(scene, device)));
}

/** The paper that the person had lost turns up again, if the answer to their phrase asks for it. */
export async function tryEarlierPhrase(
  scene: Scene,
  device: Device,
  warnings: readonly Problem[],
): Promise<void> {
  if (warnings.some(({ text }) => text.includes("try an earlier phrase")))
    await unlock(scene, device, scene.earlierPhrase);
}

async function unlock(scene: Scene, device: Device, phrase: string | undefined): Promise<Problem[]> {
  const { town, club } = scene;
  if (phrase === undefined) return [];
  const done = await pursue({
    town,
    club,
    device,
    what: "unlockCircles",
    given: { phrase },
    remedies: remediesForErrors(scene),
    attempt: (edge) => edge.circles.unlock(club.id, phrase),
  });
  return done!.result;
}

function partnerOf({ person, other }: Scene, { human }: Device): Scene["person"] {
  return human === person ? other : person;
}

/** After a refusal, the model is as it was before the call. */
function noteDifference({ town, cell, wasRefused }: Scene, device: Device, cause: string): void {
  const law = wasRefused ? 1 : 2;
  town.noteBreach({ law, operation: cell.operation, cause, text: `on ${device.name}`, device });
}
