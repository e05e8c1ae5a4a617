/** Opens a keeper's copy of a team with the seed of one identity, as a member could who works with the keeper. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { decodeOps, directoryPlace, WitnessLog } from "../../../packages/kernel/src/index.ts";
import { HeldKeys, keyIdIn, keyIn, recipientOf } from "../../../packages/keyring/src/index.ts";
import { fromHex, systemRandom, type Hash, type Intention } from "../../../packages/model/src/index.ts";

export interface Readable {
  /** The payloads of all writes that the seed opens. */
  readonly text: string;
  readonly lockedWriteCount: number;
  /** The chunks of files whose key the seed leads to. */
  readonly chunkCount: number;
}

/** The keeper must be closed, and have one team. */
export async function readableWith(seed: Uint8Array, dataDirectory: string): Promise<Readable> {
  const [team] = readdirSync(join(dataDirectory, "teams"));
  const stores = join(dataDirectory, "teams", team!, "stores");
  const keys = new HeldKeys(fromHex(team!) as Hash, [recipientOf(seed)]);
  const writes: { intention: Intention; payload: Uint8Array }[] = [];
  for (const store of readdirSync(stores)) {
    const storage = directoryPlace(join(stores, store), systemRandom).openLog();
    for (const { intention } of new WitnessLog(storage).records({ from: 1 })) {
      const op = decodeOps(intention)?.op;
      // The op that raises the level of a store has no payload.
      if (op?.oneofKind === "app" && op.app.payload.length > 0)
        writes.push({ intention, payload: op.app.payload });
      const key = op?.oneofKind === "system" ? keyIn(op.system) : undefined;
      if (key !== undefined)
        keys.add({
          opId: intention.id,
          author: intention.author,
          keyId: key.id,
          basis: key.basis,
          cutoffMs: undefined,
          read: () => key,
        });
    }
    await storage.close();
  }
  const opened = writes.map(({ intention, payload }) =>
    keys.get(keyIdIn(payload)!)?.open(payload, intention),
  );
  return {
    text: Buffer.concat(opened.filter((plain) => plain !== undefined)).toString("latin1"),
    lockedWriteCount: opened.filter((plain) => plain === undefined).length,
    chunkCount: filesBelow(stores).filter((bytes) => keys.get(keyIdIn(bytes) ?? new Uint8Array(0))).length,
  };
}

export function filesBelow(directory: string): Buffer[] {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((each) => each.isFile())
    .map((each) => readFileSync(join(each.parentPath, each.name)));
}
