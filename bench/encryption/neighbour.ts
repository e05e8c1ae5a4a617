/** The other team of neighbours.ts, in a process of its own. A busy one writes as fast as it can. A hostile one has 4,000 keys, and adds more. */
import { signerFromSeed, systemClock, systemRandom, utf8, type Signer } from "@lattice/model";
import { admission, keyActor, ownActor } from "@lattice/node/internal/people";
import { openMember } from "./open-member.ts";

const READER = 1;
const [kind, directory, token] = process.argv.slice(2);
const { node } = await openMember(directory!);
const root = (await node.createStore({ name: "team", type: "", parent: undefined, isEncrypted: true }))
  .store!;
await (await node.keepers()).add(root, { token });
const seat = { genesisHash: root.genesisHash, person: root.system.personOf(root.author), role: READER };
const newKey = (): Signer => signerFromSeed(systemRandom.bytes(32));
const reader = newKey();
const admit = (length: number): Promise<unknown> =>
  keyActor(root, reader, systemClock).write(Array.from({ length }, () => admission(newKey(), seat, {})));
const write = (at: number): Promise<unknown> =>
  root.state!.call("put", { key: utf8(`key ${at}`), value: systemRandom.bytes(256) });

if (kind === "hostile") {
  await ownActor(root).write([admission(reader, seat, {})]);
  for (let round = 0; round < 4; round++) await admit(1_000);
  await node.sync(root);
}
process.send!("ready");
for (;;)
  await (kind === "hostile" ? admit(1) : Promise.all(Array.from({ length: 64 }, (_, at) => write(at))));
