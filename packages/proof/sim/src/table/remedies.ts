/** What the people of a cell do with advice, beside what those of a year do. */
import { moveTo, pursue, type Goal, type Remedies } from "../year/advice.ts";
import { giveUp, membersOf, type Device } from "../year/model.ts";
import { askOther, findPhrase, reunite, type Scene } from "./scene.ts";

export function remediesForErrors(scene: Scene): Remedies {
  const { town, club, person, other, passkeys } = scene;
  const hasPhrase = (): boolean => person.paper !== undefined || passkeys.hasPasskey;
  return {
    retry: () => () => reunite(scene),
    "stay-online": () => () => reunite(scene),
    "give-phrase": ({ device, choices }) =>
      hasPhrase() && (async () => (choices.phrase = await findPhrase(scene, device))),
    "give-old-phrase": ({ choices }) =>
      person.paper !== undefined && (() => (choices.oldPhrase = person.paper)),
    "confirm-phrase":
      ({ device }) =>
      () =>
        writePhraseDown(scene, device),
    "check-phrase":
      ({ device }) =>
      () =>
        writePhraseDown(scene, device),
    "bring-teams": (at) => {
      // Without a subject, the advice is to repeat the same call.
      if (at.subject !== "recover") return () => (at.choices.bringTeams = true);
      return hasPhrase() && (async () => (at.choices.phrase = await followNewerPhrase(scene, at)));
    },
    // People force a call only if waiting is not advised, so that useless waiting shows as a dead end.
    force: ({ problem, choices }) =>
      !problem.advice.some(({ kind }) => kind === "retry") && (() => (choices.force = true)),
    "name-owner": (at) => async () => {
      await pursue({
        ...at,
        what: "setRole",
        remedies: remediesForErrors(scene),
        attempt: (edge, choices) => edge.setRole(club.id, { ...choices, member: other.name, role: "owner" }),
      });
      club.roles.set(other, "owner");
    },
    "ask-readmission": () => async () => {
      for (const keeper of town.keepers) keeper.start();
      await readmit(scene);
      if (!club.roles.has(person)) club.roles.set(person, "writer");
    },
  };
}

/** Moves the device to the account of the person's present phrase, and returns that phrase. */
async function followNewerPhrase(
  scene: Scene,
  at: Pick<Goal<unknown>, "town" | "device" | "club">,
): Promise<string | undefined> {
  const phrase = await findPhrase(scene, at.device);
  if (phrase !== undefined) await moveTo(phrase, at, remediesForErrors(scene));
  return phrase;
}

/** People follow a warning as it stands, and add nothing that it has not asked for. */
export function remediesForWarnings(scene: Scene): Remedies {
  const { town, club, person } = scene;
  const remedies = remediesForErrors(scene);
  return {
    "bring-teams": (at) => at.problem.code === "newer-phrase" && (() => followNewerPhrase(scene, at)),
    // An admin can keep only what was written before the revocation, so a reader accepts the cut that they are shown.
    ...(club.roles.get(person) === "reader" && {
      "show-history":
        ({ device }) =>
        () =>
          giveUp(club, (row) => row.device === device && !row.isConfirmed),
    }),
    revoke: (at) =>
      !club.roles.has(person) &&
      (() =>
        pursue({
          ...at,
          what: "remove",
          remedies,
          attempt: (edge, choices) => edge.remove(club.id, { ...choices, member: at.subject }),
        })),
    "remove-from-account": (at) =>
      !at.device.human.devices.some(({ name, key }) => name === at.subject || key.startsWith(at.subject)) &&
      (() =>
        pursue({
          ...at,
          what: "removeDevice",
          remedies,
          attempt: (edge, choices) =>
            edge.removeDevice({ ...choices, device: at.subject, sinceMs: 0, keep: [] }),
        })),
    "add-keeper": (at) =>
      town.usesKeepers &&
      membersOf(club, "admin").includes(at.device.human) &&
      (() => pursue({ ...at, what: "addKeeper", attempt: (edge) => edge.addKeeper(club.id, town.token()) })),
  };
}

/** The other member lets the person back in, unless their device has got in by itself. */
export async function readmit(scene: Scene): Promise<void> {
  const { club, person } = scene;
  await askOther(scene, {
    what: "readmit",
    attempt: async (edge) => {
      const isIn = (await edge.show(club.id))!.people.some(({ name }) => name === person.name);
      return isIn ? [] : await edge.readmit(club.id, person.name);
    },
  });
}

/** The words come from the device, or else from a passkey. */
export async function writePhraseDown(scene: Scene, device: Device): Promise<void> {
  const { town } = scene;
  const phrase = (await (await town.open(device)).showPhrase()) ?? (await findPhrase(scene, device));
  if (phrase === undefined) return;
  await pursue({ town, device, what: "confirmPhrase", attempt: (edge) => edge.confirmPhrase(phrase) });
  device.human.paper = phrase;
}
