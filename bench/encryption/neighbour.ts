/** The other team of neighbours.ts, in a process of its own. A busy one writes as fast as it can. A hostile one has 4,000 keys, and adds more. */
import { systemRandom, utf8 } from "@lattice/model";
import { FLOOD_KEY_COUNT, keyFloodIn } from "./key-flood.ts";
import { openMember } from "./open-member.ts";

const [kind, directory, token] = process.argv.slice(2);
const { node } = await openMember(directory!);
const root = (await node.createStore({ name: "team", type: "", parent: undefined, isEncrypted: true }))
  .store!;
await (await node.keepers()).add(root, { token });
const write = (at: number): Promise<unknown> =>
  root.state!.call("put", { key: utf8(`key ${at}`), value: systemRandom.bytes(256) });

const admit = kind === "hostile" ? await keyFloodIn(root) : undefined;
if (admit !== undefined) {
  await admit(FLOOD_KEY_COUNT);
  await node.sync(root);
}
process.send!("ready");
for (;;) await (admit?.(1) ?? Promise.all(Array.from({ length: 64 }, (_, at) => write(at))));
