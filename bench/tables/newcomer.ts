/** Joins the team with the folder and the invite in its arguments, and prints what that took. */
import { readFileSync } from "node:fs";
import { folderDevice } from "@lattice/runtime";
import { desk } from "./desk.ts";
import type { Newcomer } from "./lattice.ts";

const [folder, invite] = process.argv.slice(2) as [string, string];
const startMs = performance.now();
const team = await desk.join(invite, {
  device: folderDevice(folder, { listen: [], discovery: false, portMapping: false }),
});
const count = await team.tables.tickets.count();
const editor = await (await team.tables.pages.get("text"))?.body.open();
const text = editor?.doc.getText("text").toJSON() ?? "";
// The peak of `resourceUsage` includes that of the parent.
const peakKib = Number(/VmHWM:\s+(\d+)/.exec(readFileSync("/proc/self/status", "utf8"))![1]);
const newcomer: Newcomer = {
  ms: performance.now() - startMs,
  memoryBytes: peakKib * 1024,
  count,
  text,
};
console.log(JSON.stringify(newcomer));
await editor?.close();
await team.close();
