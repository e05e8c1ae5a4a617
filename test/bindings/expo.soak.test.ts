/**
 * The example for Expo, with the packed packages. No Hermes that runs here is new enough, so V8 runs what Metro has made.
 *
 * Only soak runs this file, because it takes over two minutes alone.
 */
import { randomBytes } from "node:crypto";
import { cpSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { createContext, runInContext } from "node:vm";
import { beforeAll, expect, it, onTestFinished } from "vitest";
import { folderDevice } from "../../packages/runtime/src/index.ts";
import { suiteDirectory } from "../harness/temporary-directory.ts";
import { until } from "../harness/until.ts";
import { packed } from "../platforms/packed.ts";
import { outputOf } from "../platforms/run-to-end.ts";
import { KeeperForPages } from "../web/keeper-for-pages.ts";
import { OLDER_LANGUAGE, type Foreign } from "./bare-engine.ts";
import { todos } from "./todos.ts";

const cwd = suiteDirectory();
const keeper = new KeeperForPages();

beforeAll(async () => {
  cpSync(join(import.meta.dirname, "../../packages/bindings/examples/expo"), cwd, { recursive: true });
  const ours = await packed(join(cwd, "packed"), ["app", "react", "bindings"]);
  await outputOf(["npm", "install", "--ignore-scripts", "react-test-renderer@19.3.0", ...ours], { cwd });
}, 1_200_000);

async function expo(...words: string[]): Promise<void> {
  const env = {
    ...process.env,
    NODE_ENV: "production",
    CI: "1",
    EXPO_OFFLINE: "1",
    EXPO_NO_TELEMETRY: "1",
    TMPDIR: cwd,
  };
  await outputOf(["node_modules/.bin/expo", ...words], { cwd, env });
}

async function exported(...flags: string[]): Promise<Buffer> {
  await expo("export", "--platform=android", ...flags);
  return readFileSync(join(cwd, globSync("dist/_expo/static/js/android/*", { cwd })[0]!));
}

/** Has what React Native has, and less than a browser. */
function startPhone(script: string, secrets: Map<string, object>) {
  const database = new DatabaseSync(join(cwd, "lattice.db"));
  const ends = new Set<() => void>();
  const own = (value: unknown) => (value instanceof Uint8Array ? new Bytes(value) : value);
  const phone: Foreign = {
    secrets,
    alerts: [],
    random: randomBytes,
    sql: (source: string, params: Foreign[]) =>
      database
        .prepare(source)
        .all(...params)
        .map((row) => Object.fromEntries(Object.entries(row).map(([name, value]) => [name, own(value)]))),
    kill: () => {
      for (const end of ends) end();
      Object.assign(context, { setTimeout: () => 0, setInterval: () => 0 });
      if (database.isOpen) database.close();
    },
  };
  const timer =
    (start: typeof setInterval) =>
    (...given: Parameters<typeof setInterval>) => {
      const started = start(...given);
      ends.add(() => clearTimeout(started));
      return Number(started);
    };
  class Socket extends WebSocket {
    constructor(url: string) {
      super(url);
      ends.add(() => Object.assign(this, { onclose: null, onerror: null, onmessage: null }).close());
    }
    override get bufferedAmount(): never {
      return undefined as never;
    }
  }
  const context = createContext({ phone });
  const Bytes = runInContext("Uint8Array", context) as typeof Uint8Array;
  runInContext(`${OLDER_LANGUAGE} globalThis.window = globalThis.global = globalThis;`, context);
  Object.assign(context, {
    setTimeout: timer(setTimeout),
    setInterval: timer(setInterval),
    clearTimeout,
    clearInterval,
  });
  Object.assign(context, {
    WebSocket: Socket,
    // React Native has one, and the join of @lattice/react uses it.
    AbortController,
    queueMicrotask,
    console,
    performance: { now: () => performance.now() },
  });
  runInContext(script, context);
  onTestFinished(phone.kill);
  const all = (type: string): Foreign[] =>
    phone.screen.root.findAllByType(type).map(({ props }: Foreign) => props);
  const type = (text: string, into: string) =>
    until(() => expect(all("TextInput")[0]?.placeholder).toBe(into)).then(() =>
      all("TextInput")[0].onSubmitEditing({ nativeEvent: { text } }),
    );
  return {
    phone,
    type,
    press: () => all("Button")[0].onPress(),
    shows: (...titles: string[]) =>
      until(() => expect(all("Button").map(({ title }) => title)).toEqual(titles)),
  };
}

it("is bundled by Metro, and compiled by hermesc", async () => {
  const bytecode = await exported();
  expect(bytecode.subarray(0, 8).toString("hex")).toBe("c61fbc03c103191f");
  expect(bytecode.includes("the key store lacks the identity")).toBe(true);
});

it("keeps the database out of backups in the projects for both systems", async () => {
  await expo("prebuild", "--no-install");
  const read = (path: string): string => readFileSync(join(cwd, path), "utf8");
  expect(read("ios/todos/AppDelegate.swift")).toContain("isExcludedFromBackup = true");
  for (const name of ["fullBackupContent", "dataExtractionRules"]) {
    const [, file] = new RegExp(`${name}="@(.+?)"`).exec(read("android/app/src/main/AndroidManifest.xml"))!;
    const rules = read(`node_modules/expo-secure-store/android/src/main/res/${file}.xml`);
    expect(new Set(rules.match(/(?<=<include domain=")\w+/g))).toEqual(new Set(["sharedpref"]));
  }
});

it("joins, writes in the background, is killed, agrees with a node, and starts again without its key", async () => {
  cpSync(join(import.meta.dirname, "expo"), cwd, { recursive: true });
  const script = String(await exported("--no-bytecode"));
  const secrets = new Map<string, object>();
  const device = folderDevice(join(cwd, "node"), { listen: [] });
  const team = await todos.create({
    name: "home",
    token: keeper.token(),
    keeper: keeper.running.addresses[0],
    device,
  });
  onTestFinished(() => team.close());
  await team.tables.todos.insert({ title: "bread", done: false });
  const first = startPhone(script, secrets);
  await first.type(await team.invite(), "Paste an invite");
  await first.shows("bread");
  first.phone.setState("background");
  await first.type("milk é", "What is to do?");
  first.phone.kill();
  expect([...secrets.values(), await team.tables.todos.count()]).toMatchObject([
    { keychainAccessible: 1 },
    1,
  ]);
  const second = startPhone(script, secrets);
  await second.shows("bread", "milk é");
  await until(async () => expect(await team.tables.todos.count()).toBe(2));
  const milk = (await team.tables.todos.list()).find(({ title }) => title === "milk é")!;
  await team.notify([milk.$author], { title: "Which milk?" });
  await until(() => expect(second.phone.alerts).toEqual(["Which milk?"]));
  second.phone.kill();
  const restored = startPhone(script, new Map());
  await restored.shows("Delete the copy");
  await restored.press();
  await restored.type(await team.invite(), "Paste an invite");
  await restored.shows("bread", "milk é");
  const heard = new Promise((resolve) => team.onNotice(resolve));
  await restored.press();
  expect(await heard).toMatchObject({ title: "Done: bread" });
});
