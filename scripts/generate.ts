/**
 * Generates TypeScript from every .proto, and the [references](reference) of the docs.
 *
 *     pnpm generate              everything: packages, and store types with a folder `proto` of their own
 *     pnpm generate FOLDER       FOLDER/src/gen from FOLDER/proto, for a package anywhere
 *     pnpm generate --into BASE  everything, but below BASE, so that `pnpm verify` can compare it
 *
 * Packages outside this repository can import `lattice/options/v1/options.proto` without a copy of it.
 */
import { spawnSync } from "node:child_process";
import { globSync } from "node:fs";
import { join, resolve } from "node:path";
import { generateCode, generatePackage } from "../packages/proof/testkit/src/generate/generate-code.ts";
import { root } from "./run.ts";
import { PACKAGE_PARENTS, packageFolder } from "./workspace.ts";

const protos = join(root, "proto");

const outputs = [
  {
    package: "proto",
    paths: ["proto/lattice/weaver", "proto/lattice/sync", "proto/lattice/daemon", "proto/grpc"],
  },
  {
    package: "etcd-proto",
    paths: ["etcdserverpb", "mvccpb", "authpb", "v3lockpb", "v3electionpb"].map((name) => `proto/${name}`),
  },
  { package: "kvstore", paths: ["proto/lattice/kvstore"] },
  { package: "rows", paths: ["proto/lattice/rows"] },
  { package: "logstore", paths: ["proto/lattice/logstore"] },
];

function generateAll(base: string): void {
  for (const output of outputs) {
    const folder = join(base, packageFolder(output.package), "src/gen");
    const input = [".", ...output.paths.flatMap((path) => ["--path", path])];
    generateCode({
      workspace: root,
      inputs: input,
      into: folder,
      keepsDescriptor: output.package === "proto",
    });
  }
  for (const proto of globSync(`${PACKAGE_PARENTS}/*/proto`, { cwd: root })) {
    const example = join(proto, "..");
    generatePackage(join(root, example), { protos, into: join(base, example, "src/gen") });
  }
  writeReferences(base);
}

/** In its own process, which loads the current sources. */
function writeReferences(base: string): void {
  const script = join(root, "scripts/reference/write.ts");
  const args = ["--conditions=@lattice/source", script, base];
  const { status } = spawnSync(process.execPath, args, { stdio: "inherit" });
  if (status !== 0) fail("cannot write the references");
}

function fail(text: string): never {
  console.error(text);
  process.exit(1);
}

const [first, second] = process.argv.slice(2);
try {
  if (first === undefined) generateAll(root);
  else if (first === "--into" && second !== undefined) generateAll(resolve(second));
  else if (!first.startsWith("-") && second === undefined) generatePackage(resolve(first), { protos });
  else throw new Error("usage: pnpm generate [FOLDER | --into BASE]");
} catch (error) {
  fail(error instanceof Error ? error.message : String(error));
}
