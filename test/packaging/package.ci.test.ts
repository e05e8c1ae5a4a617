/**
 * Tests the package of `pnpm package` without access to this repository. `pnpm package --try` also installs
 * it with npm, which needs a network.
 */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { readManifest } from "../../scripts/package/pack.ts";
import { packOne } from "../../scripts/package/packages.ts";

const root = join(import.meta.dirname, "../..");
const hasNpm = spawnSync("npm", ["--version"]).status === 0;

describe.skipIf(!hasNpm)("the package of the command (skipped if npm is not installed)", () => {
  const folder = mkdtempSync(join(tmpdir(), "lattice-package-test-"));
  const unpacked = join(folder, "package");

  const manifest = () =>
    JSON.parse(readFileSync(join(unpacked, "package.json"), "utf8")) as Record<string, unknown>;

  beforeAll(async () => {
    vi.stubEnv("GIT_DIR", join(folder, "clone.git"));
    spawnSync("git", ["init", "--bare"]);
    spawnSync("git", ["remote", "add", "origin", "git@example.org:team/lattice.git"]);
    const tarball = await packOne("cli", folder).finally(() => vi.unstubAllEnvs());
    expect(spawnSync("tar", ["-xzf", tarball, "-C", folder]).status).toBe(0);
    // Packages that would come from the registry.
    for (const name of Object.keys(manifest()["optionalDependencies"] as object)) {
      const installed = join(root, "node_modules", name);
      if (!existsSync(installed)) continue;
      mkdirSync(join(folder, "node_modules", name, ".."), { recursive: true });
      symlinkSync(installed, join(folder, "node_modules", name));
    }
  });

  afterAll(() => rmSync(folder, { recursive: true }));

  it("contains the command, its man page, services and licences, but no sources or source maps", () => {
    expect(readdirSync(unpacked).toSorted()).toEqual([
      "LICENSE",
      "README.md",
      "THIRD-PARTY-NOTICES.txt",
      "dist",
      "man",
      "package.json",
      "service",
    ]);
    expect(readdirSync(join(unpacked, "dist")).filter((file) => !/\.js$|^web$/.test(file))).toEqual([]);
    const { bin, man } = manifest() as { bin: { lattice: string }; man: string[] };
    for (const file of [bin.lattice, ...man]) expect(existsSync(join(unpacked, file))).toBe(true);
    const notices = readFileSync(join(unpacked, "THIRD-PARTY-NOTICES.txt"), "utf8");
    for (const start of [
      "libp2p 3",
      "yargs-parser ",
      "preact ",
      "@codemirror/view ",
      "Copyright 2008 Google",
    ])
      expect(notices).toContain(`\n${start}`);
  });

  it("is public, and links to the origin of the clone", () => {
    expect(manifest()).toMatchObject({
      repository: { url: "git+https://example.org/team/lattice.git", directory: "apps/cli" },
      homepage: "https://example.org/team/lattice",
      keywords: expect.arrayContaining(["local-first", "etcd"]),
      publishConfig: { access: "public" },
    });
    expect(readFileSync(join(unpacked, "README.md"), "utf8")).not.toMatch(/\]\((?!https:|#)/);
  });

  it("has the same native code as an install from git", () => {
    expect(readManifest(root)["optionalDependencies"]).toEqual(manifest()["optionalDependencies"]);
  });

  it("depends only on native code, at exact versions", () => {
    const { dependencies, optionalDependencies } = manifest() as Record<string, Record<string, string>>;
    expect(dependencies).toBeUndefined();
    expect(Object.keys(optionalDependencies!)).toEqual(
      expect.arrayContaining([
        "@chainsafe/libp2p-quic-linux-x64-gnu",
        "@koromix/koffi-linux-x64",
        "@lmdb/lmdb-linux-x64",
      ]),
    );
    for (const version of Object.values(optionalDependencies!)) expect(version).toMatch(/^\d+\.\d+\.\d+$/);
  });

  it("runs a node and its command line", () => {
    const data = join(folder, "data");
    mkdirSync(data);
    const { status, stdout, stderr } = spawnSync(join(unpacked, "dist/lattice.js"), ["--embedded"], {
      cwd: data,
      env: { PATH: `${join(process.execPath, "..")}:/usr/bin:/bin`, HOME: data, LATTICE_LISTEN: "127.0.0.1" },
      input: "store create --root\nput hello world\nget hello\nnode status --json\n",
      encoding: "utf8",
    });
    expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
    const [value, node] = stdout.split("\n");
    expect(value).toBe("world");
    expect((JSON.parse(node!) as { addresses: string[] }).addresses.join()).toContain("quic-v1");
  });
});

const SERVICE = join(root, "apps/cli/service");
const hasSystemd = spawnSync("systemd-analyze", ["--version"]).status === 0;
const hasPython = spawnSync("python3", ["--version"]).status === 0;

it.skipIf(!hasSystemd)("the systemd unit is valid (skipped if systemd-analyze is not installed)", () => {
  const runtime = mkdtempSync(join(tmpdir(), "lattice-systemd-"));
  const { status, stderr } = spawnSync(
    "systemd-analyze",
    ["--user", "verify", "--man=no", join(SERVICE, "lattice.service")],
    { encoding: "utf8", env: { PATH: process.env["PATH"], HOME: runtime, XDG_RUNTIME_DIR: runtime } },
  );
  rmSync(runtime, { recursive: true });
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
});

it.skipIf(!hasPython)(
  "the launchd property list starts the daemon (skipped if python3 is not installed)",
  () => {
    const read = "import json, plistlib, sys; print(json.dumps(plistlib.load(open(sys.argv[1], 'rb'))))";
    const { status, stdout, stderr } = spawnSync(
      "python3",
      ["-c", read, join(SERVICE, "org.lattice.node.plist")],
      {
        encoding: "utf8",
      },
    );
    expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
    expect(JSON.parse(stdout)).toMatchObject({
      Label: "org.lattice.node",
      ProgramArguments: ["/bin/sh", "-c", expect.stringMatching(/^exec lattice --daemon /)],
      KeepAlive: { SuccessfulExit: false },
    });
  },
);
