/** The operations that add and remove the person's devices. */
import { idText } from "@lattice/model";
import { pursue, type Remedies } from "../../year/advice.ts";
import type { Device } from "../../year/model.ts";
import { accountAddress } from "../arrange.ts";
import { savedRowsOn } from "../check-circles.ts";
import { startChat } from "../circles.ts";
import { surviveLoss } from "../outcome.ts";
import { remediesForErrors } from "../remedies.ts";
import { findPaper, findPhrase, noteUnreal, sync, type Scene } from "../scene.ts";
import { inApps, withSibling, type Operations, type Proof } from "./operation.ts";

export const ON_DEVICES: Operations = {
  linkDevice: {
    async run(scene, attempt) {
      const { town, person, device: maker } = scene;
      const link = (await attempt((edge) => edge.linkDevice()))?.result;
      if (link === undefined) return;
      scene.device = town.newDevice(person);
      await attempt((edge) => edge.joinAccount(link));
      scene.device = maker;
      await attempt((edge) => edge.awaitLink(link));
    },
  },
  addDevice: {
    needs: "reader",
    async run(scene, attempt) {
      const { town, club, person } = scene;
      const invite = (await attempt((edge) => edge.addDevice(club.id)))?.result;
      if (invite === undefined) return undefined;
      return async () => {
        const device = town.newDevice(person);
        const remedies = remediesForErrors(scene);
        await pursue({
          town,
          club,
          device,
          remedies,
          what: "join",
          attempt: (edge) => edge.join(invite, {}),
        });
      };
    },
  },
  recover: {
    takesPhrase: true,
    appliesTo: ({ secret }) => secret !== "missing" && secret !== "deletedPasskey",
    prepare: startChat,
    async run(scene, attempt) {
      const { town, person, device: old, cell } = scene;
      const keeper = await accountAddress(scene);
      const device = (scene.device = town.newDevice(person));
      const done = await attempt(
        async (edge, choices) => {
          const phrase = choices.phrase ?? (await edge.ofApp!.phraseFromPasskey());
          return await edge.recover({ ...choices, phrase, keeper });
        },
        {
          isImpossible: ({ code }) =>
            code === "account-not-found" && (cell.secret === "wrong" || cell.secret === "earlier"),
        },
      );
      // The earlier phrase leads into the former account, which the model does not follow.
      if (done !== undefined && cell.secret !== "earlier") return;
      await town.destroy(device);
      scene.device = old;
    },
  },
  recoverByLink: {
    needs: "reader",
    takesPhrase: true,
    appliesTo: ({ secret }) => secret !== "missing" && secret !== "deletedPasskey",
    async run(scene, attempt) {
      const { town, club, person, device: old, cell } = scene;
      const link = (await attempt((edge) => edge.link(club.id)))?.result;
      if (link === undefined) return undefined;
      const phrase = await findPhrase(scene, old);
      const device = (scene.device = town.newDevice(person));
      const done = await attempt((edge, choices) => edge.join(link, { phrase: choices.phrase ?? phrase }), {
        isImpossible: () => cell.secret === "wrong",
      });
      scene.device = old;
      await sync(scene);
      await town.destroy(device);
      return done && otherSeesDevice(scene, { device, isMember: true });
    },
  },
  import: {
    needs: "reader",
    takesPhrase: true,
    appliesTo: ({ edge, secret }) => edge === "command" && secret !== "missing",
    async run(scene, attempt) {
      const { town, club, person, device: old, cell } = scene;
      const file = (await attempt((edge) => edge.ofCommand!.exportTeam(club.id)))?.result;
      if (file === undefined) return undefined;
      // People import a file when nobody else could give them the team.
      await town.close(...town.devices);
      const device = (scene.device = town.newDevice(person));
      const done = await attempt((edge, { phrase }) => edge.ofCommand!.importTeam(file, phrase!), {
        isImpossible: () => cell.secret === "wrong",
      });
      scene.device = old;
      // Neither the file nor a restored keeper knows of the removal. The outcome checks that the device hears of it.
      const isRemovalUnknown =
        cell.person === "removed" && cell.keeper === "restored" && !club.roles.has(person);
      if (done !== undefined) return otherSeesDevice(scene, { device, isMember: !isRemovalUnknown });
      await town.destroy(device);
      return undefined;
    },
  },
  removeDevice: {
    takesPhrase: true,
    appliesTo: withSibling,
    prepare: startChat,
    async run(scene, attempt) {
      const removal = { device: scene.sibling!.key, sinceMs: 0, keep: [] };
      const done = await attempt((edge, choices) => edge.removeDevice({ ...choices, ...removal }));
      return done && (await giveUp(scene, scene.sibling!));
    },
  },
  revokeDevice: {
    needs: "reader",
    takesPhrase: true,
    appliesTo: withSibling,
    async run(scene, attempt) {
      const device = scene.sibling!;
      // After a move, only a removal from the account spares the newer phrase, as the advice says.
      let hasMoved = false;
      const move: Remedies["bring-teams"] = (at) => {
        const step = remediesForErrors(scene)["bring-teams"]!(at);
        hasMoved = Boolean(step);
        return step;
      };
      const done = await attempt(
        (edge, choices) =>
          hasMoved
            ? edge.removeDevice({ ...choices, device: device.key, sinceMs: 0, keep: [] })
            : edge.revokeDevice(scene.club.id, { ...choices, device: device.key }),
        { remedies: { "bring-teams": move } },
      );
      return done && (await giveUp(scene, device));
    },
  },
  leaveAsDevice: {
    needs: "reader",
    appliesTo: ({ device }) => device === "secondRuns" || device === "secondOff",
    async run(scene, attempt) {
      const { device, club } = scene;
      if (!(await attempt((edge) => edge.leaveStore(club.id, { asPerson: false })))) return undefined;
      // The device goes on running, since its departure may wait for a member.
      scene.person.devices = [scene.sibling!];
      scene.device = scene.sibling!;
      return otherSeesDevice(scene, { device, isMember: false });
    },
  },
  signOut: {
    takesPhrase: true,
    appliesTo: inApps,
    prepare: startChat,
    async run(scene, attempt) {
      const { town, club, device } = scene;
      const inCircles = await savedRowsOn(scene, device);
      const done = await attempt((edge, choices) => edge.signOut!(club.id, choices));
      if (done === undefined) return;
      findPaper(scene);
      // A sign-out promises what "saved" does, unless it was forced.
      if (done.choices.force !== true) await surviveLoss(scene, inCircles);
      else await town.destroy(device);
    },
  },
};

async function giveUp(scene: Scene, device: Device): Promise<Proof> {
  const { town, cell, person } = scene;
  await town.destroy(device);
  // On a device that has not moved, the earlier phrase declares the newer one a thief's, which goes with its devices.
  if (cell.device === "behind" && cell.secret === "earlier") {
    person.paper = scene.earlierPhrase;
    for (const each of person.devices) if (each !== scene.device) await town.destroy(each);
  }
  return otherSeesDevice(scene, { device, isMember: false });
}

function otherSeesDevice(scene: Scene, { device, isMember }: { device: Device; isMember: boolean }): Proof {
  const witness = scene.other.devices[0]!;
  return async () => {
    const root = witness.host.machine.stores().find(({ id }) => idText(id) === scene.club.id)!;
    if (root.system.isMember(device.host.machine.key) === isMember) return;
    noteUnreal(scene, witness, `others ${isMember ? "do not list" : "still list"} the device`);
  };
}
