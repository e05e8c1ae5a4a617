/** Commands and flags that came with etcdctl 3.5. */
import type { Side } from "../side.ts";

export async function newerCommands(side: Side): Promise<void> {
  for (const key of ["a", "b", "c"]) await side.run(["put", key, "1"], { isSilent: true });
  await side.run(["get", "", "--prefix", "--count-only", "-w", "fields"]);
  await side.run(["member", "list", "-w", "json", "--hex"]);
  await side.run(["auth", "status"]);
  await side.run(["user", "add", "root:pw"]);
  await side.run(["user", "add", "ann:pw"]);
  await side.run(["auth", "enable"]);
  for (const user of [[], ["--user=ann:pw"], ["--user=root:pw"]]) {
    await side.run([...user, "auth", "status"]);
    await side.run([...user, "endpoint", "health"]);
    await side.run([...user, "lease", "list"]);
    await side.run([...user, "role", "grant-permission", "root", "read", "b", "a"]);
  }
}
