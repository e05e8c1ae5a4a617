import { spawnSync } from "node:child_process";

/** Kills the leader of a process group and all that it has started, including children with groups of their own. */
export function killTree(pid: number): void {
  if (process.platform === "win32") return void spawnSync("taskkill", ["/F", "/T", "/PID", String(pid)]);
  const table = spawnSync("ps", ["-A", "-o", "pid=", "-o", "ppid="], { encoding: "utf8" }).stdout ?? "";
  const children = Map.groupBy(table.matchAll(/(\d+) +(\d+)/g), ([, , parent]) => Number(parent));
  const tree = [pid];
  for (const parent of tree) tree.push(...(children.get(parent) ?? []).map(([, child]) => Number(child)));
  for (const each of tree) {
    try {
      process.kill(-each, "SIGKILL");
    } catch {
      // It leads no group, or has ended.
    }
  }
}
