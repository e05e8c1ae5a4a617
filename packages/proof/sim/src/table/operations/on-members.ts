/** The operations that change who is in the team. */
import type { Problem } from "@lattice/app";
import { pursue } from "../../year/advice.ts";
import type { Choices, Edge } from "../../year/edges/edge.ts";
import { membersOf } from "../../year/model.ts";
import { isOut, type Cell } from "../cell.ts";
import { remediesForErrors } from "../remedies.ts";
import { askOther, noteUnreal, reunite, stopFollowing, type Scene } from "../scene.ts";
import { inApps, withSibling, type Operations } from "./operation.ts";

const FOR_ONE_WRITER = { role: "writer", uses: 1 } as const;

export const ON_MEMBERS: Operations = {
  setRole: {
    needs: "admin",
    async run({ club, other }, attempt) {
      const change = { member: other.name, role: "reader" } as const;
      if (await attempt((edge, choices) => edge.setRole(club.id, { ...choices, ...change })))
        club.roles.set(other, "reader");
    },
  },
  remove: {
    needs: "admin",
    async run(scene, attempt) {
      const { town, club, other } = scene;
      const member = other.name;
      if (!(await attempt((edge, choices) => edge.remove(club.id, { ...choices, member })))) return undefined;
      club.roles.delete(other);
      return async () => {
        const at = { town, club, device: scene.device, remedies: remediesForErrors(scene) };
        await pursue({ ...at, what: "keepWrites", attempt: (edge) => edge.keepWrites(club.id, member) });
        await pursue({ ...at, what: "readmit", attempt: (edge) => edge.readmit(club.id, member) });
        club.roles.set(other, "writer");
      };
    },
  },
  handOver: {
    needs: "owner",
    takesPhrase: true,
    async run({ club, person, other }, attempt) {
      if (await attempt((edge, choices) => edge.handOver(club.id, { ...choices, member: other.name })))
        club.roles.set(other, "owner").set(person, "admin");
    },
  },
  invite: {
    needs: "admin",
    async run(scene, attempt) {
      const { town, club } = scene;
      const invite = () => attempt((edge) => edge.invite(club.id, FOR_ONE_WRITER));
      const first = await invite();
      if (first === undefined) return undefined;
      await attempt((edge) => edge.uninvite(club.id));
      const second = (await invite())!;
      return async () => {
        const guest = town.newHuman("command");
        const device = guest.devices[0]!;
        const at = { town, club, device, what: "join" };
        if (await pursue({ ...at, isImpossible: () => true, attempt: (edge) => edge.join(first.result, {}) }))
          noteUnreal(scene, device, "a withdrawn invite admits");
        else await pursue({ ...at, attempt: (edge) => edge.join(second.result, {}) });
        await device.edge!.rename(club.id, guest.name);
        club.roles.set(guest, "writer");
      };
    },
  },
  join: {
    appliesTo: ({ person }) => person !== "owner" && person !== "renewedOwner",
    takesPhrase: true,
    async run(scene, attempt) {
      const { town, club, person, cell } = scene;
      // An app makes no invite that only its own device knows of.
      town.keeper.start();
      const ask = (): Promise<string> =>
        askOther(scene, { what: "invite", attempt: (edge) => edge.invite(club.id, FOR_ONE_WRITER) });
      let invite = await ask();
      if (cell.keeper === "down") await town.keeper.stop();
      const joined = await attempt((edge, choices) => edge.join(invite, choices), {
        remedies: { "ask-invite": () => async () => (invite = await ask()) },
        isImpossible: ({ code }) => code === "already-member" && club.roles.has(person),
      });
      if (joined !== undefined && !club.roles.has(person)) club.roles.set(person, "writer");
      // An admin has readmitted them, but their device lacks the phrase with which it could enter.
      if (joined === undefined && isOut(cell) && club.roles.has(person)) await stopFollowing(scene);
    },
  },
  leave: {
    takesPhrase: true,
    async run(scene, attempt) {
      const { cell, club } = scene;
      const leave = (edge: Edge, choices: Choices) =>
        usesAccount(cell) ? edge.ofApp!.leaveFromAccount(club.id, choices) : edge.leave(club.id, choices);
      const left = await attempt(leave, {
        isImpossible: ({ code }) => code === "not-found" && !club.roles.has(scene.person),
      });
      if (left !== undefined) await noteDeparture(scene, left.result);
    },
  },
  leaveAsPerson: {
    needs: "reader",
    takesPhrase: true,
    async run(scene, attempt) {
      if (await attempt((edge, choices) => edge.leaveStore(scene.club.id, { ...choices, asPerson: true })))
        await noteDeparture(scene, []);
    },
  },
  rename: {
    needs: "writer",
    async run({ cell, club, person }, attempt) {
      const rename = (edge: Edge) =>
        usesAccount(cell) ? edge.ofApp!.renameAccount("anna") : edge.rename(club.id, "anna");
      if (await attempt(rename)) person.name = "anna";
    },
  },
};

/** An app can rename and leave through its account or through its team, so its cells are split between the two. */
function usesAccount(cell: Cell): boolean {
  return inApps(cell) && withSibling(cell);
}

/** The person is out. If they were told to ask an admin to remove the rest of their keys, they do that. */
export async function noteDeparture(scene: Scene, warnings: readonly Problem[]): Promise<void> {
  const { club, person, other } = scene;
  club.roles.delete(person);
  const remaining = warnings.find(({ code }) => code === "keys-remain");
  if (remaining === undefined) return;
  const needsAdmin = remaining.advice.some(({ kind }) => kind === "ask-admin");
  if (!needsAdmin || !membersOf(club, "admin").includes(other)) return await stopFollowing(scene);
  await reunite(scene);
  await askOther(scene, {
    what: "remove",
    remedies: remediesForErrors(scene),
    attempt: (edge, choices) => edge.remove(club.id, { ...choices, member: person.name }),
  });
}
