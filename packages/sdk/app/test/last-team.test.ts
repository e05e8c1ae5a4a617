import { memoryDevices } from "@lattice/handle/memory";
import { rows } from "@lattice/rows";
import { expect, it } from "vitest";
import { withLastTeam } from "../src/devices/last-team.ts";
import { tracker } from "./tracker.ts";

it("a browser that is in several teams resumes the one that it has joined last", async () => {
  await using network = memoryDevices(["node", "browser"], { types: [rows] });
  const saved = new Map<string, string>();
  const storage = { getItem: (key: string) => saved.get(key) ?? null, setItem: saved.set.bind(saved) };
  const device = withLastTeam(network.devices[1]!, "last", () => storage);
  for (const name of ["old", "new"]) {
    const team = await tracker.create(name, { device: network.devices[0] });
    await (await tracker.join(await team.invite(), { device })).close();
    await team.close();
  }
  for (const [store, name] of [
    [undefined, "new"],
    ["old", "old"],
  ]) {
    const team = (await tracker.resume({ device, store }))!;
    await team.close();
    expect(team.name).toBe(name);
  }
  saved.set("last", "gone");
  await expect(tracker.resume({ device })).rejects.toMatchObject({ code: "ambiguous" });
  storage.getItem = () => {
    throw new Error("the storage is blocked");
  };
  await expect(tracker.resume({ device })).rejects.toMatchObject({ code: "ambiguous" });
});
