/** Installs packages into empty folders, as users would, without access to this repository, and uses them. */
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { homedir, tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { root } from "../run.ts";
import { assertMapsResolve, assertWithin, installedIn } from "./installed.ts";
import { readManifest } from "./pack.ts";
import { comparisons, type Comparison } from "./sameness.ts";
import { trials, type Trial } from "./trials.ts";

export interface TryOptions {
  /** Includes the slow trials. */
  readonly isAll: boolean;
  /** Selects the trials whose names contain it. */
  readonly only: string | undefined;
}

/** Prints a line for each trial. Returns whether all worked. Two run at a time, with one cache that starts empty. */
export async function tryPackages(
  tarballs: ReadonlyMap<string, string>,
  { isAll, only }: TryOptions,
): Promise<boolean> {
  const all = [...trials(tarballs), ...comparisons(tarballs)];
  const waiting = all.filter(({ name, isSlow = false }) =>
    only === undefined ? isAll || !isSlow : name.includes(only),
  );
  if (waiting.length === 0) {
    console.error(`no trial matches; available:\n${all.map(({ name }) => `  ${name}`).join("\n")}`);
    return false;
  }
  const home = mkdtempSync(join(tmpdir(), "lattice-try-"));
  let isOk = true;
  const work = async (): Promise<void> => {
    for (let trial = waiting.shift(); trial !== undefined; trial = waiting.shift()) {
      const folder = mkdtempSync(join(home, "trial-"));
      const result = await ("compare" in trial ? compare(trial, folder) : tryOne(trial, folder, home)).catch(
        (error: unknown) => {
          isOk = false;
          return `FAILED: ${(error as Error).message}`;
        },
      );
      console.log(`${trial.name}: ${result}`);
      // An installation has many files, so they go while the other trial runs.
      await rm(folder, { recursive: true, force: true });
    }
  };
  try {
    if (waiting.some((trial) => "install" in trial && trial.install[0] === "pnpm")) {
      const { pnpm } = readManifest(root)["config"] as { pnpm: string };
      await run(["npm", "install", "--global", "--prefix", home, pnpm], { folder: home, home });
    }
    await Promise.all([work(), work()]);
    return isOk;
  } finally {
    rmSync(home, { recursive: true, force: true });
  }
}

async function compare(comparison: Comparison, folder: string): Promise<string> {
  return `holds; ${await comparison.compare(folder)}`;
}

async function tryOne({ install, limits, uses }: Trial, folder: string, home: string): Promise<string> {
  writeFileSync(
    join(folder, "package.json"),
    JSON.stringify({ name: "trial", private: true, type: "module" }),
  );
  const fromMs = performance.now();
  await run(install, { folder, home });
  const notes = [`installed in ${((performance.now() - fromMs) / 1000).toFixed(0)} s`];
  // pnpm links packages, so only those of npm can be counted.
  if (limits !== undefined && install[0] === "npm") {
    const found = installedIn(folder);
    assertWithin(limits, found);
    notes.push(`${found.packages} packages`, `${found.mebibytes.toFixed(1)} MiB`);
  }
  assertMapsResolve(folder);
  for (const { files, command, input, expected, inspect } of uses) {
    for (const [file, text] of Object.entries(files?.(folder) ?? {})) {
      mkdirSync(dirname(join(folder, file)), { recursive: true });
      writeFileSync(join(folder, file), text);
    }
    const output = await run(command, { folder, home, input });
    if (expected?.test(output) === false)
      throw new Error(`${command.join(" ")}: unexpected output: ${output}`);
    if (inspect !== undefined) notes.push(inspect(folder));
  }
  return `works; ${notes.join(", ")}`;
}

interface Where {
  readonly folder: string;
  /** Contains the caches. */
  readonly home: string;
  readonly input?: string | undefined;
}

function run(command: readonly string[], where: Where): Promise<string> {
  const [program, ...args] = command as [string, ...string[]];
  const options = { cwd: where.folder, env: environmentIn(where), timeout: 600_000 };
  return new Promise((resolve, reject) => {
    const child = execFile(program, args, options, (error, stdout) => {
      if (error === null) resolve(stdout);
      else reject(new Error(`${error.message}${stdout}`));
    });
    // A program that ends before it reads is reported above.
    child.stdin!.on("error", () => undefined).end(where.input);
  });
}

/** Without this repository's settings, but with those that npm may need to reach its registry. */
function environmentIn({ folder, home }: Where): NodeJS.ProcessEnv {
  const kept = Object.keys(process.env).filter((name) =>
    /^npm_config_registry$|_proxy$|^node_extra_ca_certs$/i.test(name),
  );
  const installed = [join(folder, "node_modules/.bin"), join(home, "bin")];
  return {
    ...Object.fromEntries(kept.map((name) => [name, process.env[name]])),
    LATTICE_DISCOVERY: "off",
    LATTICE_PORT_MAPPING: "off",
    npm_config_userconfig: join(homedir(), ".npmrc"),
    npm_config_prefer_offline: "true",
    npm_config_audit: "false",
    npm_config_update_notifier: "false",
    HOME: home,
    PATH: [...installed, dirname(process.execPath), "/usr/local/bin", "/usr/bin", "/bin"].join(delimiter),
    LATTICE_LISTEN: "127.0.0.1",
  };
}
