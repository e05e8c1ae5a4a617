/** The state of a running test case, and the steps that its two people take again and again. */
import type { Problem } from "@lattice/app";
import { pursue, type Goal } from "../year/advice.ts";
import type { CircleRef } from "../year/edges/circle-edge.ts";
import type { Club, Device, Human } from "../year/model.ts";
import type { Town } from "../year/town.ts";
import type { Cell } from "./cell.ts";
import type { PasswordManager } from "./password-manager.ts";

/** Long enough for devices to sync through a keeper. */
const SYNC_MS = 3_000;

/** A *scene* is one test case while it runs. `arrange` builds it from a cell, the operation acts in it, and the checks read it. */
export interface Scene {
  /** The test case: which operation, in which situation. */
  readonly cell: Cell;
  /** The simulated people, devices, keepers and network. */
  readonly town: Town;
  /** The members and rows that the one team must have. */
  readonly club: Club;
  /** The person whom the cell is about. */
  readonly person: Human;
  /** The team's other member: a writer if `person` has founded it, and otherwise its founder. */
  readonly other: Human;
  readonly passkeys: PasswordManager;
  /** The device on which `person` acts. */
  device: Device;
  /** Another device that their account lists. It may be lost. */
  sibling: Device | undefined;
  /** The phrase that they have lost and replaced. */
  earlierPhrase: string | undefined;
  /** The paper that the person cannot find during the operation. */
  mislaidPaper?: string | undefined;
  /** Whether the operation has ended with a refusal that is final. */
  wasRefused: boolean;
  readonly privateRows: { readonly text: string; readonly device: Device }[];
  readonly circles: SceneCircle[];
}

export interface SceneCircle {
  readonly ref: CircleRef;
  /** They are inside only while they are in the team. */
  readonly people: Set<Human>;
  /** The texts of the rows that its people must find, and of those that they must not. */
  readonly rows: string[];
  readonly cleared: string[];
}

export type Step<T> = Omit<Goal<T>, "town" | "device" | "club">;

/** The other member opens their device, and reaches a goal. */
export async function askOther<T>(scene: Scene, step: Step<T>): Promise<T> {
  const { town, club, other } = scene;
  const device = other.devices[0]!;
  return await town.visit(device, async () => (await pursue({ ...step, town, club, device }))!.result);
}

/** Lets the open devices sync. */
export async function sync({ town }: Pick<Scene, "town">): Promise<void> {
  for (const { host } of town.devices) host.machine.node?.redial();
  await town.world.pause(SYNC_MS);
}

/** The keepers and all devices run, and sync. */
export async function reunite(scene: Scene): Promise<void> {
  const { town } = scene;
  for (const keeper of town.keepers) keeper.start();
  for (const device of town.devices) await town.open(device);
  // The first round may only refill a keeper, or tell a device of another one.
  for (let round = 0; round < 2; round++) await sync(scene);
}

export function mislayPaper(scene: Scene): void {
  if (scene.cell.secret !== "missing") return;
  scene.mislaidPaper = scene.person.paper;
  scene.person.paper = undefined;
}

/** A mislaid paper turns up after the operation, so that the person can test what is saved. */
export function findPaper({ cell, person, mislaidPaper }: Scene): void {
  if (cell.secret === "missing") person.paper = mislaidPaper;
}

/** The phrase that the person can come up with: from their paper, or else from a passkey. */
export async function findPhrase(
  { town, person, passkeys }: Scene,
  device: Device,
): Promise<string | undefined> {
  if (person.paper !== undefined || !passkeys.hasPasskey) return person.paper;
  const isImpossible = ({ code }: Problem): boolean =>
    code === "keeper-unreachable" || (code === "passkey-unknown" && !person.isSaved);
  const read = await pursue({
    town,
    device,
    what: "phraseFromPasskey",
    isImpossible,
    attempt: (edge) => edge.ofApp!.phraseFromPasskey(),
  });
  return (person.phraseInPasskey = read?.result);
}

/** An answer has said that the person is half in the team, which the model cannot express. */
export async function stopFollowing(scene: Scene): Promise<void> {
  const { town, person } = scene;
  // Answers may also have told them to stay online, until others have heard of their changes.
  await reunite(scene);
  await town.close(...person.devices);
  town.humans = town.humans.filter((human) => human !== person);
}

/** Notes a breach of the second law that shows on a device. */
export function noteUnreal({ town, cell }: Scene, device: Device, cause: string): void {
  town.noteBreach({ law: 2, operation: cell.operation, cause, text: `on ${device.name}`, device });
}
