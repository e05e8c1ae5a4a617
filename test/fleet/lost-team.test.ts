/** The worst case of a removal, which random faults rarely find: two members are still connected to the team's former process. */
import { describe, expect, it } from "vitest";
import { Devices } from "./devices/devices.ts";
import { HAS_PROGRAMS, openScene, WITHOUT_RELAYS } from "./scene.ts";
import { Team } from "./team.ts";

describe.skipIf(!HAS_PROGRAMS)("a process that has lost its team", () => {
  const devices = new Devices();

  it("passes no write to a member who was removed elsewhere", async () => {
    const scene = await openScene(devices, { count: 2, flags: WITHOUT_RELAYS });
    const { fleet } = scene;
    const [first, second] = fleet.machines;
    await second!.stop();
    const team = await Team.create(scene, 1);
    await team.admit("Ben");
    const eve = await team.admit("Eve");
    await team.work((round) => round < 1);
    await team.owner.device[Symbol.asyncDispose]();
    await fleet.start();
    expect((await fleet.ownerOf(team.id))?.name).toBe(first!.name);

    fleet.note(`${first!.name} is cut off`);
    fleet.network!.set(first!.name, ["database", "peers"], "silent");
    await team.recover(team.owner);
    const expectNoLeak = await team.remove(eve);
    fleet.network!.set(first!.name, ["database", "peers"], "whole");
    await team.work((round) => round < 3);
    await expectNoLeak();
  });
});
