/** Generates TypeScript from .proto files, as our packages and store types need it. */
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { erasableCode } from "./erasable-code.ts";

export interface GenerateOptions {
  /** Contains `buf.yaml`. */
  readonly workspace: string;
  /** Inputs of `buf generate`. */
  readonly inputs: readonly string[];
  /** Emptied first. */
  readonly into: string;
  /** Keep the code of `google/protobuf/descriptor.proto`. Otherwise, only the options import it, which need no code. */
  readonly keepsDescriptor?: boolean;
}

/** Throws with a message for people if it fails. */
export function generateCode({ workspace, inputs, into, keepsDescriptor = false }: GenerateOptions): void {
  const scratch = mkdtempSync(join(tmpdir(), "lattice-buf-"));
  try {
    const template = join(scratch, "buf.gen.json");
    const opt = ["long_type_bigint", "client_generic", "generate_dependencies", "ts_nocheck"];
    const local = [process.execPath, programOf("@protobuf-ts/plugin", "protoc-gen-ts")];
    // By default, buf starts the plugin again for each folder.
    const plugins = [{ local, out: resolve(into), opt, strategy: "all" }];
    writeFileSync(template, JSON.stringify({ version: "v2", plugins }));
    rmSync(into, { recursive: true, force: true });
    runBuf(workspace, "generate", ...inputs, "--template", template);
    if (!keepsDescriptor) removeDescriptor(into);
    for (const file of readdirSync(into, { recursive: true, encoding: "utf8" }))
      if (file.endsWith(".ts")) mendFile(join(into, file));
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** Generates `src/gen` of a package from its folder `proto`, which may import `lattice/options/v1/options.proto`. */
export function generatePackage(folder: string, options: { protos: string; into?: string }): void {
  const own = join(folder, "proto");
  if (!existsSync(own)) throw new Error(`${folder} has no folder "proto"`);
  const workspace = mkdtempSync(join(tmpdir(), "lattice-proto-"));
  try {
    cpSync(own, join(workspace, "own"), { recursive: true });
    cpSync(join(options.protos, "lattice/options"), join(workspace, "lattice/lattice/options"), {
      recursive: true,
    });
    const modules = [{ path: "own" }, { path: "lattice" }];
    writeFileSync(join(workspace, "buf.yaml"), JSON.stringify({ version: "v2", modules }));
    generateCode({ workspace, inputs: ["own"], into: options.into ?? join(folder, "src/gen") });
  } finally {
    rmSync(workspace, { recursive: true, force: true });
  }
}

/** Runs buf in a folder with `buf.yaml`. Returns what it prints. */
export function runBuf(workspace: string, ...args: readonly string[]): Buffer {
  const options = { cwd: workspace, maxBuffer: 64 << 20 };
  const { status, error, stdout, stderr } = spawnSync(
    process.execPath,
    [programOf("@bufbuild/buf", "buf"), ...args],
    options,
  );
  if (status !== 0) throw new Error((error?.message ?? String(stderr)).trim());
  return stdout;
}

function programOf(name: string, program: string): string {
  const manifest = createRequire(import.meta.url).resolve(`${name}/package.json`);
  const { bin } = JSON.parse(readFileSync(manifest, "utf8")) as { bin: Record<string, string> };
  return join(dirname(manifest), bin[program]!);
}

function removeDescriptor(folder: string): void {
  rmSync(join(folder, "google/protobuf/descriptor.ts"), { force: true });
  for (const path of ["google/protobuf", "google"].map((each) => join(folder, each)))
    if (existsSync(path) && readdirSync(path).length === 0) rmSync(path, { recursive: true });
}

/**
 * Adds the file extensions that Node requires in imports, and marks messages and services as free of side
 * effects, so that bundlers drop the unused ones.
 */
function mendFile(file: string): void {
  const text = readFileSync(file, "utf8")
    .replace(/(from "\.[^"]*?)(\.ts)?";/g, '$1.ts";')
    .replace(/^(export const \w+ = )(new )/gm, "$1/* @__PURE__ */ $2");
  writeFileSync(file, erasableCode(text));
}
