/** One story through each interface, for each type of team. What one door writes, all others read. */
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { expect, it } from "vitest";
import { IN_PROCESS, startNode, temporaryDirectory, withIdentityOf } from "../harness/daemons/index.ts";
import { until } from "../harness/until.ts";
import { describeInBrowser } from "../web/browser.ts";
import { WITH_PAGE } from "../web/page-node.ts";
import { Screen } from "../web/page/screens.ts";
import { grpcDoor, httpDoor } from "./client-doors.ts";
import { commandDoor } from "./command-door.ts";
import type { Door, Reader, Scene } from "./door.ts";
import { appDoor, mapDoor } from "./library-doors.ts";
import { pageDoor, tableOnPage } from "./page-door.ts";

/** Too large for a value, so it becomes a file. */
const PHOTO = randomBytes(600_000);
/** For a wait that must fail. */
const BRIEF_MS = 1000;
const PATIENT_MS = 120_000;

type OpenDoor = (scene: Scene, screen: Screen) => Door | Promise<Door>;

/** A map has only keys, and an app only tables. */
const DOORS: Record<Scene["type"], Record<string, OpenDoor>> = {
  kvstore: {
    "the command": commandDoor,
    gRPC: grpcDoor,
    HTTP: httpDoor,
    "the page": pageDoor,
    openMap: mapDoor,
  },
  rows: { "the command": commandDoor, gRPC: grpcDoor, HTTP: httpDoor, "an app": appDoor },
};

/** Both types meet a plain team and an encrypted one. For rows, HTTP has the calls of gRPC. */
const STORIES = [
  { name: "the command", type: "kvstore", isEncrypted: true },
  { name: "the command", type: "rows", isEncrypted: false },
  { name: "gRPC", type: "kvstore", isEncrypted: false },
  { name: "gRPC", type: "rows", isEncrypted: true },
  { name: "HTTP", type: "kvstore", isEncrypted: true },
  { name: "the page", type: "kvstore", isEncrypted: true },
  { name: "openMap", type: "kvstore", isEncrypted: false },
  { name: "an app", type: "rows", isEncrypted: true },
] as const;

describeInBrowser("the story of a team", () => {
  const screen = new Screen(false);

  it.each(STORIES)("passes through $name, with $type, encrypted: $isEncrypted", async ({ name, ...kind }) => {
    const [node, ben] = await Promise.all([startNode(WITH_PAGE), startNode(IN_PROCESS)]);
    await node.answer("node", "set-name", "ann");
    await ben.answer("node", "set-name", "ben");
    const scene: Scene = { ...kind, node, id: "" };
    const doors = new Map<string, Door>();
    for (const [each, open] of Object.entries(DOORS[kind.type])) doors.set(each, await open(scene, screen));
    const readers = new Map<string, Reader>(doors);
    // The page is dear, and gets the same from the node whichever door has written. So it reads once for each type.
    if (name === "an app") readers.set("the page", tableOnPage(scene, screen));
    else if (name !== "the page") readers.delete("the page");
    const door = doors.get(name)!;
    const commandOn = (other: Scene["node"]) => commandDoor({ ...scene, node: other });

    scene.id = await door.create();
    await door.write("rent", "900 euros");
    await door.writeFile("photo", PHOTO);

    const beforeMs = Date.now();
    await until(() => Date.now() > beforeMs + 1);
    await door.delete("rent");
    expect(await door.list()).toEqual(["photo"]);
    expect(await door.countWrites("rent")).toBe(2);
    await door.restore("rent", beforeMs + 1);
    for (const [each, reader] of readers) expect(await seenBy(reader), each).toEqual(seen("photo", "rent"));

    await ben.answer("team", "join", await door.invite());
    await door.waitForMembers(PATIENT_MS);
    await ben.stop();
    await door.write("water", "40 euros");
    await expect(door.waitForMembers(BRIEF_MS)).rejects.toThrow(/ben lacks|took too long|Timeout/);
    await ben.start();
    await door.waitForMembers(PATIENT_MS);
    expect(await seenBy(commandOn(ben))).toEqual(seen("photo", "rent", "water"));

    await door.remove("ben");
    await door.write("gas", "5 euros");
    await until(async () => expect((await ben.run(["store", "sync"])).err).toContain("removed"));
    expect(await commandOn(ben).list()).not.toContain("gas");

    const backup = join(temporaryDirectory(), "flat.lattice");
    await door.backUp(backup);
    const successor = await withIdentityOf(node);
    await successor.answer("store", "import", backup);
    expect(await seenBy(commandOn(successor))).toEqual(seen("gas", "photo", "rent", "water"));
    if (readers.has("the page")) await screen.page.goto("about:blank");
  });
});

async function seenBy(reader: Reader) {
  return {
    items: (await reader.list()).toSorted(),
    rent: await reader.read("rent"),
    hasPhoto: PHOTO.equals(await reader.readFile("photo")),
  };
}

function seen(...items: string[]) {
  return { items, rent: "900 euros", hasPhoto: true };
}
