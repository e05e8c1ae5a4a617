/** The circles of a cell: what they should hold, and the steps that people take in them. */
import { problemOf } from "@lattice/app";
import { pursue } from "../year/advice.ts";
import type { CircleRef, ShownCircle } from "../year/edges/circle-edge.ts";
import type { Choices } from "../year/edges/edge.ts";
import { membersOf, type Device, type Human } from "../year/model.ts";
import { remediesForErrors } from "./remedies.ts";
import { sync, type Scene, type SceneCircle } from "./scene.ts";

export const BOARD = "board";

/** The other member writes to the person, so the person's devices and phrase only receive the key. */
export async function startChat(scene: Scene): Promise<void> {
  const { person, other } = scene;
  const keys = [person, other].map(({ devices }) => devices[0]!.key);
  await writeFirstRow(scene, newCircle(scene, { keys }, [person, other]), other);
}

/** An admin puts one person into a named circle, who writes there. */
export async function startBoard(scene: Scene, writer: Human): Promise<void> {
  const board = newCircle(scene, { name: BOARD }, []);
  await setOnBoard(scene, writer, { isIn: true });
  await writeFirstRow(scene, board, writer);
}

function newCircle({ circles }: Scene, ref: CircleRef, people: readonly Human[]): SceneCircle {
  circles.push({ ref, people: new Set(people), rows: [], cleared: [] });
  return circles.at(-1)!;
}

async function writeFirstRow(scene: Scene, { ref, rows }: SceneCircle, writer: Human): Promise<void> {
  const { town, club } = scene;
  const text = town.next("message");
  const device = writer.devices[0]!;
  await pursue({
    town,
    club,
    device,
    what: "write",
    attempt: (edge) => edge.circles.insert(club.id, ref, text),
  });
  rows.push(text);
  await sync(scene);
}

export function boardOf({ circles }: Scene): SceneCircle {
  return circles.find(({ ref }) => "name" in ref)!;
}

/** The team's admin adds somebody, or removes them. */
export async function setOnBoard(scene: Scene, human: Human, { isIn }: { isIn: boolean }): Promise<void> {
  const { town, club, person } = scene;
  const admin = membersOf(club, "admin")[0]!;
  const device = admin === person ? scene.device : admin.devices[0]!;
  await town.visit(device, () =>
    pursue({
      town,
      club,
      device,
      what: "setCirclePerson",
      remedies: remediesForErrors(scene),
      attempt: (edge, choices) =>
        despiteStranding(choices, ({ force }) =>
          edge.circles.setPerson(club.id, { name: BOARD, member: human.name, isIn, force }),
        ),
    }),
  );
  boardOf(scene).people[isIn ? "add" : "delete"](human);
}

/** A situation may need the only holder of a circle's key to go. Even heedless people force that step. */
export function despiteStranding<T>(choices: Choices, call: (choices: Choices) => Promise<T>): Promise<T> {
  return call(choices).catch((error: unknown) => {
    if (problemOf(error).code !== "circle-stranded") throw error;
    return call({ ...choices, force: true });
  });
}

export function isInside({ club }: Scene, { people }: SceneCircle, human: Human): boolean {
  return people.has(human) && club.roles.has(human);
}

/** The person writes in each of their circles. Returns the rows that their device has taken. */
export async function writeInCircles(scene: Scene): Promise<Map<SceneCircle, string>> {
  const { town, club, person, device, circles } = scene;
  const textByCircle = new Map<SceneCircle, string>();
  for (const circle of circles.filter((each) => isInside(scene, each, person))) {
    const text = town.next("message");
    const insert = device.edge!.circles.insert(club.id, circle.ref, text);
    const refusal = await insert.then(() => undefined, problemOf);
    if (refusal === undefined) textByCircle.set(circle, text);
  }
  return textByCircle;
}

export async function showCircle(scene: Scene, circle: SceneCircle, device: Device): Promise<ShownCircle> {
  const { town, club } = scene;
  const shown = await (await town.open(device)).circles.show(club.id, circle.ref);
  town.world.tell(device, `shows a circle as ${shown.state} (${shown.wayIn ?? "-"}): ${shown.texts.join()}`);
  return shown;
}
