/** Takes the shared libraries that programs need from this machine, with their licences and versions. */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, readFileSync, realpathSync } from "node:fs";
import type { Entry } from "./tar.ts";

/** From this version on, glibc resolves names without loading further libraries. */
const GLIBC_MINOR_MIN = 34;
const STATUS = ["Package", "Status", "Architecture", "Source", "Version"];

export function whyNoLibraries(): string | undefined {
  const { stdout } = spawnSync("dpkg-query", ["--show", "--showformat=${Version}", "libc-bin"]);
  if (Number(/^2\.(\d+)/.exec(String(stdout))?.[1]) >= GLIBC_MINOR_MIN) return undefined;
  return "the image takes its C libraries from this machine: build it on Debian 12, Ubuntu 22.04 or later";
}

export function systemLibraries(programs: readonly string[]): Entry[] {
  const libraries = [...new Set(programs.flatMap(librariesOf))];
  const packages = [...new Set(libraries.map(packageOf))];
  return [
    ...libraries.map((path) => ({ ...copy(path), mode: 0o755 })),
    ...packages.flatMap(licencesOf).map(copy),
    // Scanners for vulnerabilities read these.
    ...packages.map(statusOf),
    copy("/etc/os-release"),
  ];
}

function librariesOf(program: string): string[] {
  const listed = ask("ldd", program);
  if (listed.includes("not found")) throw new Error(`${program} needs a missing library:\n${listed}`);
  return listed.match(/\/\S+(?= \(0x)/g) ?? [];
}

/** Returns `NAME:ARCHITECTURE`. A package may list its files with or without `/usr`. */
function packageOf(library: string): string {
  const pattern = realpathSync(library).replace(/^(\/usr)?/, "*");
  return /^(\S+): /m.exec(ask("dpkg-query", "--search", pattern))![1]!;
}

/** Debian's copyright files only refer to the common licences. */
function licencesOf(name: string): string[] {
  const copyright = `/usr/share/doc/${name.split(":")[0]}/copyright`;
  const common = readFileSync(copyright, "utf8").match(/\/usr\/share\/common-licenses\/[\w.-]*\w/g) ?? [];
  return [copyright, ...common.filter((path) => existsSync(path))];
}

function statusOf(name: string): Entry {
  const format = STATUS.map((field) => `${field}: \${${field}}\\n`).join("");
  const content = ask("dpkg-query", "--show", `--showformat=${format}`, name);
  return { path: `var/lib/dpkg/status.d/${name.split(":")[0]}`, content };
}

function copy(path: string): Entry {
  return { path: path.slice(1), content: readFileSync(path) };
}

/** Variables such as LD_LIBRARY_PATH and LANG must not change the answer. */
function ask(program: string, ...args: readonly string[]): string {
  return execFileSync(program, args, { encoding: "utf8", env: { PATH: "/usr/bin:/bin" } });
}
