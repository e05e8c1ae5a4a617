/** A browser that loses its data again and again. */
import { expect, it } from "vitest";
import {
  accountOf,
  devicesIn,
  findingsOf,
  founder,
  invited,
  linked,
  read,
  savePhrase,
  write,
} from "../../packages/keeper/test/accounts/account-scene.ts";
import { started } from "../../packages/keeper/test/scene.ts";
import { adviceIn, codeIn, say } from "../../packages/model/src/index.ts";
import { effort } from "../harness/effort.ts";
import type { Device } from "../harness/nodes/device.ts";
import { Mesh } from "../harness/nodes/mesh.ts";
import { allOf } from "../harness/nodes/steps.ts";

const LONG = { timeout: 600_000 };
/** Each later recovery retires a device. Without that, the 30th would find no room. */
const ROOMY_COUNT = 27;
const NAMES = Array.from({ length: effort(31, 42) }, (_, at) => `browser ${at + 1}`);
/** A person retires their own devices, whatever their role, and however they have found the team. */
const WAYS = ["a writer's account", ...effort([], ["a writer's link", "an owner's account"])];

it.each(WAYS)(`recovers ${NAMES.length} times with %s`, LONG, async (way) => {
  await using mesh = new Mesh();
  const { laptop, phrase: hers } = await founder(mesh);
  const first = way.includes("owner") ? laptop : await invited(mesh, laptop, "flat", "ben");
  const phrase = first === laptop ? hers : await savePhrase(first);
  const phone = await linked(mesh, first, "phone");
  const { link } = await laptop.client.store.link({ store: "flat" });
  const inviteGroup = () => laptop.client.store.invite({ store: "flat", role: "writer", uses: 5 });
  await inviteGroup();
  for (const each of [laptop, first, phone]) await each.stop();
  const recover = async ({ node, client }: Device): Promise<string[]> => {
    if (way.includes("link"))
      return ((await allOf(node.join(link, { phrase }))).at(-1)!.warnings ?? []).map((each) => say(each));
    const { account, failures } = await client.node.recoverAccount({
      phrase,
      keeper: mesh.keeper().address(),
    });
    expect(failures).toEqual([]);
    return account!.warnings;
  };
  const retired = [] as string[];
  const reader = mesh.device(NAMES[0]!);
  for (const [at, name] of NAMES.entries()) {
    mesh.skip(60_000);
    const device = await started(mesh, name);
    retired.push(
      ...(await recover(device)).flatMap((line) => /silent device (.*) was/.exec(line)?.[1] ?? []),
    );
    expect(findingsOf(device).includes("devices, and only")).toBe(at + 3 >= 24);
    await read(device, "flat", "of");
    await write(device, "flat", name);
    await device.stop();
    if (at !== 5) continue;
    await reader.start();
    await mesh.pass(5_000);
    await reader.stop();
  }
  expect(new Set(retired).size).toBe(NAMES.length - ROOMY_COUNT);
  for (const device of new Set([laptop, first, phone, reader])) {
    await device.start();
    await mesh.pass(5_000);
    await write(device, "flat", "back");
    for (const name of NAMES) expect(await read(device, "flat", name)).toBe("v");
  }
  expect(NAMES.filter((name) => !devicesIn(laptop, "flat").includes(name)).sort()).toEqual(retired.sort());
  expect(findingsOf(laptop)).toContain("the link for a group has ended");
  await inviteGroup();
  expect(findingsOf(laptop)).not.toMatch(/link for a group|was removed/);
});

it("does not call a full account saved, and the advice makes room", LONG, async () => {
  await using mesh = new Mesh();
  const { laptop, recover } = await founder(mesh);
  for (const name of NAMES.slice(0, 30)) await (await linked(mesh, laptop, name)).stop();
  await expect(laptop.client.node.linkDevice({})).rejects.toThrow("remove one first");
  const { isSaved, warnings } = await (await laptop.node.account()).status({ isFresh: true });
  expect([isSaved, ...warnings.map((each) => codeIn(each))]).toEqual([
    false,
    { code: "many-devices", data: { count: 31 } },
  ]);
  await laptop.client.node.removeFromAccount({ device: adviceIn(warnings[0]!)[0]!.subject });
  expect((await accountOf(laptop)).saved).toBe(true);
  await laptop.stop();
  expect(await read(await recover(), "flat", "of")).toBe("flat");
});

it("retires no device when a removal enters a missing team", LONG, async () => {
  await using mesh = new Mesh();
  const { laptop, phrase, recover } = await founder(mesh);
  const last = await recover();
  await last.node.forget(last.node.resolve("flat"), { force: true });
  const { link } = await laptop.client.store.link({ store: "flat" });
  for (const name of NAMES.slice(0, 28)) {
    mesh.skip(60_000);
    const device = await started(mesh, name);
    await allOf(device.node.join(link, { phrase, keepsUnusedDevices: true }));
    await device.stop();
  }
  await laptop.stop();
  await last.client.node.removeFromAccount({ device: "laptop", phrase, force: true });
  expect(devicesIn(last, "flat")).toHaveLength(29);
});
