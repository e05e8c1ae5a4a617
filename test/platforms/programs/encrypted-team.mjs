// Without an invite, creates an encrypted team. Writes a long value, and prints the hashes of all that it sees.
import { createHash } from "node:crypto";
import { openMap, openRuntime } from "@lattice/runtime";

const [name, invite] = process.argv.slice(2);
if (invite === undefined) {
  await using runtime = await openRuntime({ dataDirectory: name, listen: [] });
  const { encrypted } = await runtime.client.store.create({ name: "team", encrypt: true });
  if (!encrypted) throw new Error("the team is not encrypted");
}
const map = await openMap(name, { invite });
await map.set(name, name.repeat(5_000));
if (invite === undefined) console.log(`invite: ${await map.invite()}`);
for await (const { key, value } of map.watch())
  console.log(`${key}: ${createHash("sha256").update(value).digest("hex")}`);
