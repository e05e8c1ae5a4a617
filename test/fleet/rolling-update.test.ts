import { describe, expect, it } from "vitest";
import { effort } from "../harness/effort.ts";
import { Devices } from "./devices/devices.ts";
import { HAS_PROGRAMS, openScene } from "./scene.ts";
import { expectTodaysSchema, openLongTransaction } from "./schema.ts";
import { Team } from "./team.ts";

describe.skipIf(!HAS_PROGRAMS)("a keeper that is updated one process at a time", () => {
  const devices = new Devices();

  it(
    "migrates its schema, hands over its teams, fails no write, and can go back",
    { timeout: 900_000 },
    async () => {
      const scene = await openScene(devices, { isPrevious: true, hasCables: false });
      const { fleet } = scene;
      // With turn 1, a node and a page of the release write during the update, and those of today recover.
      const teams = await Promise.all(effort([1], [0, 2]).map((turn) => Team.create(scene, turn)));
      await Promise.all(teams.map((team) => team.admit("Ben")));
      const owners = () => Promise.all(teams.map(async ({ id }) => (await fleet.ownerOf(id))?.name));
      expect(await owners()).not.toContain(undefined);

      let isOver = false;
      const update = async (): Promise<void> => {
        await using _ = await openLongTransaction(scene);
        // In a second round, today's processes hand over to each other.
        for (const machine of effort(fleet.machines, [...fleet.machines, ...fleet.machines])) {
          fleet.note(`${machine.name} gets SIGTERM`);
          await machine.stop();
          expect(machine.exitCode).toBe(0);
          expect(await owners(), "no team waits for a lease to end").not.toContain(machine.name);
          await Promise.all(teams.map((team) => team.work((round) => round < 1)));
          machine.update();
          await machine.start();
        }
      };
      await Promise.all([
        update().finally(() => (isOver = true)),
        ...teams.map((team) => team.work(() => !isOver)),
      ]);
      await expectTodaysSchema(scene);

      // The release serves alone on the new schema, and today's processes then load what it has written.
      const [first, ...others] = fleet.machines;
      await first!.stop();
      first!.rollBack();
      await first!.start();
      await Promise.all(others.map((machine) => machine.stop()));
      await Promise.all(teams.map((team) => team.work((round) => round < 1)));
      await fleet.start();
      await first!.stop();

      await Promise.all(teams.map((team) => team.destroyDevices()));
      await Promise.all(teams.map((team) => team.expectAllRecover()));
    },
  );
});
