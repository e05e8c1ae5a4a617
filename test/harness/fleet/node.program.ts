/** Evaluates what its parent sends, as a tab does. It takes the packages that its working directory has. */
import { createRequire } from "node:module";
import { resolve } from "node:path";
import { runInThisContext } from "node:vm";
import type * as Runtime from "../../../packages/runtime/src/index.ts";
import type * as Sdk from "../../../packages/sdk/app/src/index.ts";
import { deviceCalls } from "./device-calls.ts";

const load = (name: string): Promise<unknown> => import(createRequire(resolve("main.js")).resolve(name));
const sdk = (await load("@lattice/app")) as typeof Sdk;
const runtime = (await load("@lattice/runtime")) as typeof Runtime;
const device = runtime.folderDevice(process.argv[2]!, { listen: [], discovery: false, portMapping: false });
Object.assign(globalThis, { calls: deviceCalls(sdk, { device }) });

process.on("disconnect", () => process.exit());
process.on("message", ([id, expression]: [number, string]) => {
  void (runInThisContext(expression) as Promise<string>).then((result) => process.send!([id, result]));
});
