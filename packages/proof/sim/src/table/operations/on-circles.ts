/** The operations on circles. The outcome compares each circle with its model. */
import { MINUTE_MS } from "@lattice/model/internal/time-units";
import type { Choices } from "../../year/edges/edge.ts";
import { membersOf } from "../../year/model.ts";
import { isOut } from "../cell.ts";
import { judgeAdvice, tryEarlierPhrase } from "../check-circles.ts";
import { BOARD, boardOf, setOnBoard, showCircle, startBoard, startChat } from "../circles.ts";
import { noteUnreal, sync, type Scene } from "../scene.ts";
import type { Operations } from "./operation.ts";

/** A node borrows a phrase for five minutes after each use. */
const LOAN_OVER_MS = 6 * MINUTE_MS;

export const ON_CIRCLES: Operations = {
  addToCircle: {
    needs: "admin",
    prepare: (scene) => startBoard(scene, scene.person),
    async run(scene, attempt) {
      const { club, other } = scene;
      const change = { name: BOARD, member: other.name, isIn: true };
      if (await attempt((edge) => edge.circles.setPerson(club.id, change))) boardOf(scene).people.add(other);
    },
  },
  removeFromCircle: {
    needs: "admin",
    prepare: (scene) => startBoard(scene, scene.other),
    async run(scene, attempt) {
      const { club, person, other } = scene;
      const change = { name: BOARD, member: other.name, isIn: false };
      const done = await attempt((edge, { force }) => edge.circles.setPerson(club.id, { ...change, force }));
      if (done === undefined) return;
      checkForced(scene, done.choices);
      boardOf(scene).people.delete(other);
      // The admin takes their place, and waits for a key that only an outsider has.
      await setOnBoard(scene, person, { isIn: true });
    },
  },
  removeOnlyHolder: {
    needs: "admin",
    prepare: (scene) => startBoard(scene, scene.other),
    async run(scene, attempt) {
      const { club, other } = scene;
      const done = await attempt((edge, choices) => edge.remove(club.id, { ...choices, member: other.name }));
      if (done === undefined) return;
      checkForced(scene, done.choices);
      club.roles.delete(other);
    },
  },
  writeInCircle: {
    needs: "writer",
    prepare: startChat,
    async run({ town, club, person, circles: [chat] }, attempt) {
      const text = town.next("message");
      const done = await attempt((edge) => edge.circles.insert(club.id, chat!.ref, text));
      // A device may not have heard that its person can no longer write.
      if (done !== undefined && membersOf(club, "writer").includes(person)) chat!.rows.push(text);
    },
  },
  clearCircle: {
    needs: "admin",
    prepare: (scene) => startBoard(scene, scene.other),
    async run(scene, attempt) {
      const { ref, rows, cleared } = boardOf(scene);
      if (await attempt((edge) => edge.circles.clear(scene.club.id, ref))) cleared.push(...rows.splice(0));
    },
  },
  unlockCircles: {
    needs: "reader",
    takesPhrase: true,
    appliesTo: ({ secret }) => secret !== "missing" && secret !== "deletedPasskey",
    // The devices and phrases that the person gets while they are outside lack the key.
    async prepare(scene) {
      await startBoard(scene, scene.person);
      await setOnBoard(scene, scene.person, { isIn: false });
    },
    async run(scene, attempt) {
      const { cell, club } = scene;
      if (!isOut(cell)) await returnToBoard(scene);
      const before = isOut(cell) ? undefined : await showCircle(scene, boardOf(scene), scene.device);
      const done = await attempt(async (edge, { phrase }) =>
        edge.circles.unlock(club.id, phrase ?? (await edge.ofApp!.phraseFromPasskey())),
      );
      if (done === undefined || before?.wayIn !== "own phrase") return;
      await tryEarlierPhrase(scene, scene.device, done.result);
      const after = await showCircle(scene, boardOf(scene), scene.device);
      judgeAdvice(scene, scene.device, { before, after });
    },
  },
};

/** The call has taken out the only holder of the board's key. */
function checkForced(scene: Scene, { force }: Choices): void {
  if (force !== true) noteUnreal(scene, scene.device, "a circle has lost its rows without force");
}

/** An admin adds the person again, who uses their newest device while the others are off. */
async function returnToBoard(scene: Scene): Promise<void> {
  const { cell, town, person } = scene;
  scene.device = person.devices.at(-1)!;
  await town.close(...person.devices.slice(0, -1));
  town.keeper.start();
  await town.goOnline(scene.device);
  if (cell.device === "recovered" || cell.device === "behind") await town.world.pause(LOAN_OVER_MS);
  await setOnBoard(scene, person, { isIn: true });
  await sync(scene);
  if (cell.keeper === "down") await town.keeper.stop();
}
