import { until } from "../../../harness/until.ts";
import type { Side } from "../side.ts";

export async function mirror(side: Side): Promise<void> {
  for (const key of ["1", "2", "3"]) await side.run(["put", `from/${key}`, `v${key}`]);
  const mirroring = side.begin(
    ["make-mirror", "--prefix=from/", "--dest-prefix=to/", side.leader.address],
    // make-mirror prints its progress every 30 seconds.
    { mask: [[/^\d+\n/gm, ""]] },
  );
  await untilThere(side, "to/3", "v3");
  await side.run(["put", "from/4", "later"]);
  await untilThere(side, "to/4", "later");
  await side.run(["del", "from/1"]);
  await untilThere(side, "to/1", "");
  await mirroring.stop();
  await side.run(["get", "", "--prefix"]);
}

async function untilThere(side: Side, key: string, value: string): Promise<void> {
  const words = ["get", key, "--print-value-only"];
  await until(async () => (await side.run(words, { isSilent: true })).out.trimEnd() === value);
}
