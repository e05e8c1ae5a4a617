/** Only one process can own data on disk. Tests real processes: in containers, killed, and many at once. */
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { temporaryDirectory } from "../../../test/harness/temporary-directory.ts";
import { ownerText } from "../src/lock-owner.ts";
import { startChild } from "./child.ts";

/** Simulates a container with its own process ids. The program ends with the first process. */
const CONTAINER = ["unshare", "--user", "--map-root-user", "--pid", "--fork", "--mount-proc", "--kill-child"];
const hasContainers = spawnSync(CONTAINER[0]!, [...CONTAINER.slice(1), "true"]).status === 0;

interface Program {
  /** The first line that it prints. */
  readonly says: Promise<string>;
  kill(): Promise<void>;
}

function start(what: string, directory: string, before: readonly string[] = []): Program {
  const {
    process: child,
    lines,
    ended,
  } = startChild({ program: "owner.program.ts", args: [what, directory], before });
  const kill = async (): Promise<void> => {
    child.kill("SIGKILL");
    await ended;
  };
  onTestFinished(kill);
  const says = (async () => {
    for await (const line of lines) return line;
    return `nothing: ${(await ended).errors}`;
  })();
  return { says, kill };
}

describe.skipIf(!hasContainers)("between containers", () => {
  it.each(["directory", "storage"])("a %s has one owner until that process is killed", async (what) => {
    const directory = temporaryDirectory();
    const first = start(what, directory, CONTAINER);
    expect(await first.says).toBe("owner");
    const files = ["lattice.lock", "log.db", "log.journal"]
      .map((name) => join(directory, name))
      .filter(existsSync);
    const before = files.map((file) => readFileSync(file));
    for (const place of [CONTAINER, []]) {
      expect(await start(what, directory, place).says).toMatch(/^in-use: .* is in use by another process/);
    }
    expect(files.map((file) => readFileSync(file))).toEqual(before);
    await first.kill();
    expect(await start(what, directory, CONTAINER).says).toBe("owner");
  });

  it("a storage cannot be opened while a program that knows only LMDB's lock uses it", async () => {
    const directory = temporaryDirectory();
    const older = start("LMDB alone", directory, CONTAINER);
    expect(await older.says).toBe("owner");
    expect(await start("storage", directory, CONTAINER).says).toMatch(/^in-use: /);
    expect(existsSync(join(directory, "log.journal"))).toBe(false);
  });

  it("a program that knows only LMDB's lock waits until the storage is closed", async () => {
    const directory = temporaryDirectory();
    const first = start("storage", directory, CONTAINER);
    expect(await first.says).toBe("owner");
    const older = start("LMDB alone", directory, CONTAINER);
    let isFirstEnded = false;
    const endedBefore = older.says.then(() => isFirstEnded);
    // This takes long enough for the older program to reach LMDB, where it waits.
    expect(await start("storage", directory, CONTAINER).says).toMatch(/^in-use: /);
    isFirstEnded = true;
    await first.kill();
    expect(await older.says).toBe("owner");
    expect(await endedBefore).toBe(true);
  });
});

it("a copy of a directory is free while the original has an owner", async () => {
  const original = temporaryDirectory();
  const copy = temporaryDirectory();
  expect(await start("directory", original).says).toBe("owner");
  cpSync(original, copy, { recursive: true });
  expect(await start("directory", copy).says).toBe("owner");
  for (const each of [original, copy]) expect(await start("directory", each).says).toMatch(/^in-use: /);
});

it("a lock file without a lock blocks nothing, even if it names a running process", async () => {
  const directory = temporaryDirectory();
  writeFileSync(join(directory, "lattice.lock"), ownerText(process.pid));
  expect(await start("directory", directory).says).toBe("owner");
});

it("processes that compete for a directory own it one at a time", async () => {
  const directory = temporaryDirectory();
  const programs = Array.from({ length: 4 }, () => start("directory in turns", directory));
  expect(await Promise.all(programs.map(({ says }) => says))).toEqual(programs.map(() => "owner"));
});
