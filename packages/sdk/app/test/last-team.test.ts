import { memoryDevices } from "@lattice/handle/memory";
import { kvstore } from "@lattice/kvstore";
import { rows } from "@lattice/rows";
import { expect, it } from "vitest";
import { withLastTeam } from "../src/devices/last-team.ts";
import { defineApp } from "../src/index.ts";
import { tracker } from "./tracker.ts";

/** An app with store types of its own has a further wrapper around its device. */
const withAccount = defineApp({ ...tracker.schema, account: {}, types: [kvstore] });

it("a browser that is in several teams resumes the one that its user has joined or chosen last", async () => {
  await using network = memoryDevices(["node", "browser"], { types: [rows] });
  const saved = new Map<string, string>();
  const storage = { getItem: (key: string) => saved.get(key) ?? null, setItem: saved.set.bind(saved) };
  const own = network.devices[1]!;
  const device = { ...withLastTeam(own, "last", () => storage), share: own.share.bind(own) };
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
  const nameOf = async (options: { store?: string; remember?: boolean } = {}) => {
    const team = (await withAccount.resume({ device, ...options }))!;
    await team.close();
    return team.name;
  };
  // Opening a second team is not a switch.
  expect([await nameOf({ store: "old" }), await nameOf()]).toEqual(["old", "new"]);
  expect([await nameOf({ store: "old", remember: true }), await nameOf()]).toEqual(["old", "old"]);
  saved.set("last", "gone");
  await expect(tracker.resume({ device })).rejects.toMatchObject({ code: "ambiguous" });
  storage.getItem = () => {
    throw new Error("the storage is blocked");
  };
  await expect(tracker.resume({ device })).rejects.toMatchObject({ code: "ambiguous" });
});
