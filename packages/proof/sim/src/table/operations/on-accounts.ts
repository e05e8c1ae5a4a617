/** The operations on the person's account and phrase. */
import { newPhrase } from "@lattice/node/internal/people";
import { FORCE, look, LOSS_NOTICED_MS, pursue } from "../../year/advice.ts";
import type { Edge } from "../../year/edges/edge.ts";
import { accountAddress, losePhrase } from "../arrange.ts";
import { isOut } from "../cell.ts";
import { startChat } from "../circles.ts";
import { remediesForErrors, remediesForWarnings, writePhraseDown } from "../remedies.ts";
import { findPhrase, noteUnreal, type Scene } from "../scene.ts";
import { noteDeparture } from "./on-members.ts";
import { inApps, withKeeper, type Operations } from "./operation.ts";

export const ON_ACCOUNTS: Operations = {
  followWarnings: {
    appliesTo: ({ isHeedless }) => !isHeedless,
    async run(scene) {
      // An idle device learns of a restore only when it misses the keeper's answers.
      if (scene.cell.keeper === "restored") await scene.town.world.pause(LOSS_NOTICED_MS);
      await look(scene.town, scene.device, remediesForWarnings(scene));
    },
  },
  saveAccount: {
    takesPhrase: true,
    async run({ town }, attempt) {
      await attempt((edge, choices) => edge.saveAccount({ ...choices, token: town.token() }));
    },
  },
  newPhrase: {
    prepare: startChat,
    async run(scene, attempt) {
      if (!(await attempt((edge, choices) => edge.newPhrase(choices)))) return;
      losePhrase(scene);
      await writePhraseDown(scene, scene.device);
      // In the other cells, a second device follows its own warning later, and moves with the phrase alone.
      if (scene.cell.device === "secondRuns" && !isOut(scene.cell)) await moveSiblingByLink(scene);
    },
  },
  setPhrase: {
    needs: "reader",
    async run({ cell, town, club, person }, attempt) {
      const phrase = newPhrase(town.world.random.fork("next phrase"));
      // An account's phrase changes only by a move, so the person hears where to do that.
      const isFinal = { isImpossible: () => true };
      const replace = (edge: Edge) => edge.setPhrase(club.id, { phrase, oldPhrase: person.paper });
      if (await attempt(replace, isFinal)) person.paper = phrase;
      if (inApps(cell)) return;
      if (await attempt((edge) => edge.ofCommand!.createPerson(phrase), isFinal)) person.paper = phrase;
    },
  },
  addPasskey: {
    takesPhrase: true,
    appliesTo: (cell) => inApps(cell) && withKeeper(cell),
    prepare: startChat,
    async run({ club, person, passkeys }, attempt) {
      passkeys.failsFirstRead = true;
      const done = await attempt((edge, choices) => edge.ofApp!.addPasskey(choices), {
        // A keeper takes an account only for the sake of a team.
        isImpossible: ({ code }) => code === "passkey-not-kept" && !club.roles.has(person),
      });
      // They trust the passkey from now on.
      if (done?.result.length === 0) person.paper = undefined;
    },
  },
  export: {
    appliesTo: inApps,
    async run(scene, attempt) {
      const { town, club, person, privateRows, device } = scene;
      const latest = { text: town.next("private"), device };
      await attempt((edge) => edge.ofApp!.writePrivate(latest.text));
      privateRows.push(latest);
      const done = await attempt((edge, choices) => edge.ofApp!.exportAccount(choices));
      if (done === undefined || done.choices.force === true) return;
      // The first rows are older than all faults, so every device has them.
      const rows = [latest, privateRows[0]!, ...(club.roles.has(person) ? [club.rows[0]!] : [])];
      if (rows.some(({ text }) => !done.result.includes(text)))
        noteUnreal(scene, device, "the export lacks a row");
    },
  },
  deleteAccount: {
    takesPhrase: true,
    async run(scene, attempt) {
      const { town, person, device } = scene;
      const phrases = [await findPhrase(scene, device), scene.earlierPhrase];
      const keeper = town.usesKeepers ? await accountAddress(scene) : undefined;
      // Without a keeper, only the person's other devices have the account. Nobody waits for one that is lost.
      const isInVain = !town.usesKeepers && scene.cell.device === "recovered";
      const remedies = isInVain ? FORCE : {};
      const done = await attempt((edge, choices) => edge.deleteAccount(choices), { remedies });
      if (done === undefined) return undefined;
      await town.destroy(device);
      await noteDeparture(scene, done.result);
      const isWhole = done.result.every(({ code }) => code === "keys-remain") && done.choices.force !== true;
      for (const each of person.devices) await town.destroy(each);
      if (!isWhole || keeper === undefined) return undefined;
      return async () => {
        for (const phrase of phrases)
          if (phrase !== undefined) await assertOpensNothing(scene, { phrase, keeper });
      };
    },
  },
};

/** Follows the advice that comes with a new phrase. */
async function moveSiblingByLink(scene: Scene): Promise<void> {
  const { town, club, device, sibling } = scene;
  const at = { town, club, remedies: remediesForErrors(scene) };
  const link = await pursue({ ...at, device, what: "linkDevice", attempt: (edge) => edge.linkDevice() });
  await pursue({
    ...at,
    device: sibling!,
    what: "move",
    given: { bringTeams: true, phrase: scene.person.paper },
    attempt: (edge, choices) => edge.joinAccount(link!.result, choices),
  });
}

async function assertOpensNothing(scene: Scene, wanted: { phrase: string; keeper: string }): Promise<void> {
  const { town, person } = scene;
  const device = town.newDevice(person);
  const edge = await town.open(device);
  // A refusal is the wanted outcome, and the status below decides.
  await edge.recover(wanted).catch(() => undefined);
  if ((await edge.account()).state === "active")
    noteUnreal(
      scene,
      device,
      `the ${wanted.phrase === scene.earlierPhrase ? "former " : ""}account still opens`,
    );
  await town.destroy(device);
}
