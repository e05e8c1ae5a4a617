/** The operations on whole teams and their keepers. */
import { idText, toHex } from "@lattice/model";
import { runJob } from "../../year/events/jobs.ts";
import { newClub } from "../../year/events/teams.ts";
import { noteUnreal, type Scene } from "../scene.ts";
import { withKeeper, type Operations, type Proof } from "./operation.ts";

export const ON_TEAMS: Operations = {
  create: {
    async run({ town, person }, attempt) {
      const name = "second team";
      const made = await attempt((edge) => edge.create(name, town.token()));
      if (made !== undefined) newClub(town, { id: made.result, name, owner: person });
    },
  },
  runJob: {
    appliesTo: ({ isHeedless, person }) => isHeedless && person !== "reader",
    run: ({ town, club, device, other }) => runJob(town, { club, device, witness: other.devices[0]! }),
  },
  copy: {
    needs: "reader",
    async run({ town, club, person, device }, attempt) {
      const name = "copy";
      const made = await attempt((edge) => edge.copy(club.id, { name, token: town.token() }));
      if (made === undefined) return;
      // The first row is older than all faults, so every member has it.
      newClub(town, { id: made.result, name, owner: person }).rows = [{ ...club.rows[0]!, device }];
    },
  },
  destroy: {
    needs: "owner",
    async run(scene, attempt) {
      const { town, club, other } = scene;
      if (!(await attempt((edge) => edge.destroy(club.id)))) return undefined;
      town.clubs = [];
      const device = other.devices[0]!;
      return async () => {
        const node = device.host.machine.node!;
        const copy = node.entries().find(({ row }) => idText(row.id) === club.id);
        if (copy !== undefined && !node.lifecycle.isDestroyed(copy))
          noteUnreal(scene, device, "others still have the team");
      };
    },
  },
  addKeeper: {
    needs: "admin",
    appliesTo: withKeeper,
    async run(scene, attempt) {
      const { town, club } = scene;
      const keeper = town.keepers.find((each) => each !== town.keeper)!;
      const added = await attempt((edge) => edge.addKeeper(club.id, town.token(keeper)));
      return added && otherSeesKeeper(scene, { key: toHex(keeper.signer.publicKey), isListed: true });
    },
  },
  removeKeeper: {
    needs: "admin",
    appliesTo: withKeeper,
    async run(scene, attempt) {
      const { town, club } = scene;
      const old = town.keeper;
      const next = town.keepers.find((each) => each !== old)!;
      const keeper = toHex(old.signer.publicKey);
      if (club.roles.get(scene.person) === "owner") {
        await attempt((edge) => edge.addKeeper(club.id, town.token(next)));
        club.keeper = town.keeper = next;
      }
      const removed = await attempt((edge, choices) => edge.removeKeeper(club.id, { ...choices, keeper }));
      return removed && otherSeesKeeper(scene, { key: keeper, isListed: false });
    },
  },
};

function otherSeesKeeper(scene: Scene, { key, isListed }: { key: string; isListed: boolean }): Proof {
  const device = scene.other.devices[0]!;
  return async () => {
    const keepers = await device.edge!.keepers(scene.club.id);
    if (keepers.includes(key) !== isListed) noteUnreal(scene, device, "others see the keepers as before");
  };
}
