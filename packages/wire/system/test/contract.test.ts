/** What each system must do. It runs here, under Wine, and with the calls of macOS; see test/platforms. */
import { spawnSync } from "node:child_process";
import { closeSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync, writeSync } from "node:fs";
import { isAbsolute, join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { temporaryDirectory } from "../../../../test/harness/temporary-directory.ts";
import { system } from "../src/index.ts";

const newPath = (name = "a fïle") => join(temporaryDirectory(), name);
const failing = (code: string) => expect.objectContaining({ code, syscall: expect.any(String) });

function opened(path: string): number {
  const fd = system.openPrivate(path, "update");
  onTestFinished(() => closeSync(fd));
  return fd;
}

describe("the machine", () => {
  it("has a boot id that stays the same", () => {
    expect(system.bootId()).toMatch(/^[\w-]{16,}$/);
    expect(system.bootId()).toBe(system.bootId());
  });

  it("has an absolute place for data, whatever the environment says", () => {
    expect(isAbsolute(system.dataHome({ XDG_DATA_HOME: "data", LOCALAPPDATA: "data" }))).toBe(true);
  });

  it("names the error of a full disk as LMDB reports it, and none of LMDB's own", () => {
    expect(system.errorName(process.platform === "win32" ? 112 : 28)).toBe("ENOSPC");
    expect(system.errorName(-30796)).toBeUndefined();
  });

  it("quotes a path so that its shell passes it on unchanged", () => {
    const script = newPath("print it.js");
    const word = newPath("Ann's files & more");
    writeFileSync(script, "require('fs').writeFileSync(__filename, process.argv[2])");
    spawnSync([process.execPath, script, word].map(system.quote).join(" "), { shell: true });
    expect(readFileSync(script, "utf8")).toBe(word);
  });
});

describe("private files", () => {
  it.each(["w", "wx", "a", "a+", "update"] as const)(
    "are created with %s, also in a folder of all",
    (flags) => {
      const folder = newPath();
      mkdirSync(folder);
      const path = join(folder, "key");
      const fd = system.openPrivate(path, flags);
      writeSync(fd, "secret");
      closeSync(fd);
      expect(readFileSync(path, "utf8")).toBe("secret");
      expect(system.exposureOf(path)).toMatchObject({ isPrivate: true, isWritable: false });
    },
  );

  it("keep or lose their content as Node's flags say", () => {
    const path = newPath();
    writeFileSync(path, "old");
    expect(() => system.openPrivate(path, "wx")).toThrow(failing("EEXIST"));
    closeSync(system.openPrivate(path, "update"));
    expect(readFileSync(path, "utf8")).toBe("old");
    closeSync(system.openPrivate(path, "w"));
    expect(readFileSync(path, "utf8")).toBe("");
    expect(() => system.openPrivate(join(`${path}-missing`, "key"), "w")).toThrow(failing("ENOENT"));
  });

  it("can be directories", () => {
    const path = newPath();
    system.makePrivateDirectory(path);
    expect(system.exposureOf(path)).toMatchObject({ isPrivate: true, isWritable: false });
    expect(() => system.makePrivateDirectory(path)).toThrow(failing("EEXIST"));
    expect(() => system.makePrivateDirectory(join(path, "a", "b"))).toThrow(failing("ENOENT"));
  });

  it("differ from one that all users may read, and a missing one is an error", () => {
    const shared = process.platform === "win32" ? join(process.env["SystemRoot"]!, "win.ini") : "/etc/passwd";
    expect(system.exposureOf(shared)).toMatchObject({
      isPrivate: false,
      remedy: expect.stringContaining(shared),
    });
    expect(() => system.exposureOf(newPath())).toThrow(failing("ENOENT"));
  });
});

describe("disks", () => {
  it("sync files and directories, and fail for missing ones", async () => {
    const folder = temporaryDirectory();
    writeFileSync(join(folder, "file"), "text");
    for (const path of [folder, join(folder, "file")]) {
      system.sync(path);
      await system.syncInBackground(path);
    }
    expect(() => system.sync(join(folder, "missing"))).toThrow(failing("ENOENT"));
    await expect(system.syncInBackground(join(folder, "missing"))).rejects.toThrow(failing("ENOENT"));
    expect(system.networkDiskOf(folder)).toBeUndefined();
  });

  it.each(["rename", "renameInBackground"] as const)("replace a file with %s", async (call) => {
    const folder = temporaryDirectory();
    for (const name of ["new", "old"]) writeFileSync(join(folder, name), name);
    await system[call](join(folder, "new"), join(folder, "old"));
    expect([readdirSync(folder), readFileSync(join(folder, "old"), "utf8")]).toEqual([["old"], "new"]);
  });

  it("replace a file as soon as its reader has closed it", async () => {
    const from = newPath();
    const to = newPath();
    writeFileSync(from, "new");
    const reader = system.openPrivate(to, "update");
    const renaming = system.renameInBackground(from, to);
    setImmediate(() => closeSync(reader));
    await renaming;
    expect(readFileSync(to, "utf8")).toBe("new");
  });
});

describe("locks", () => {
  it("belong to one descriptor until it is closed, and let others read and write", () => {
    const path = newPath();
    const first = system.openPrivate(path, "update");
    const second = opened(path);
    expect([system.lockFile(first), system.lockFile(second)]).toEqual([true, false]);
    writeSync(second, "text");
    expect(readFileSync(path, "utf8")).toBe("text");
    closeSync(first);
    expect(system.lockFile(second)).toBe(true);
  });

  it("let their owner remove the file, and the next one create it again", () => {
    const path = newPath();
    const fd = system.openPrivate(path, "update");
    system.lockFile(fd);
    rmSync(path);
    closeSync(fd);
    expect(system.lockFile(opened(path))).toBe(true);
  });

  it("of LMDB can be taken again by their owner", () => {
    const fd = opened(newPath());
    expect([system.lockLmdb(fd), system.lockLmdb(fd)]).toEqual([true, true]);
  });
});
