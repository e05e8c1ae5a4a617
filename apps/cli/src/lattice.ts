#!/usr/bin/env node
/**
 * The entry of the `lattice` command. It must load in every version of Node that supports modules, so that
 * old versions print a message instead of a syntax error. It therefore imports nothing of ours statically and
 * uses only old syntax.
 */
import { readFileSync } from "node:fs";
import * as nodeModule from "node:module";
import process from "node:process";

function fail(text: string): void {
  process.stderr.write("error: " + text + "\n");
  process.exitCode = 1;
}

/** Returns the required version from package.json, such as "22.2". */
function neededNode(): string {
  const manifest = readFileSync(new URL("../package.json", import.meta.url), "utf8");
  return (JSON.parse(manifest) as { engines: { node: string } }).engines.node.replace(">=", "");
}

function isOlder(version: string, needed: string): boolean {
  const [major, minor] = version.split(".").map(Number) as [number, number];
  const [neededMajor, neededMinor] = needed.split(".").map(Number) as [number, number];
  return major < neededMajor || (major === neededMajor && minor < neededMinor);
}

const needed = neededNode();
if (isOlder(process.versions.node, needed)) {
  fail(
    "lattice needs Node " +
      needed +
      " or newer, and this is Node " +
      process.versions.node +
      ": install a newer one",
  );
} else {
  if (typeof nodeModule.enableCompileCache === "function") nodeModule.enableCompileCache();
  import("./start.ts").then(
    (module) => module.start(),
    (error: Error) => fail("lattice cannot load: " + error.message),
  );
}
