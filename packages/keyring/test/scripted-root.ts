/** The root of an encrypted store as a script of ops, with the keyrings of its members. */
import type { KeySource } from "@lattice/kernel/internal";
import { bytesKey, concatBytes, type IntentionId } from "@lattice/model";
import type { keys } from "@lattice/proto";
import { isUncut, mayAdminister, roleOfSystemOp } from "@lattice/systemstore";
import { FakeRandom } from "@lattice/testkit";
import { SEED } from "../../../test/harness/effort.ts";
import { keyOf, seedOf, SystemScript } from "../../../test/harness/system-script.ts";
import { keyIn, recipientOf, StoreKey, toSystemOp, wrap } from "../src/index.ts";
import { Keyring } from "../src/keyring.ts";

export class ScriptedRoot extends SystemScript {
  readonly random = new FakeRandom(SEED);
  /** The ops that are not on disk yet. */
  readonly unsaved = new Set<IntentionId>();
  isBehind = false;
  wrapCount = 0;
  nowMs = 0;
  readonly source: KeySource = {
    genesisHash: this.genesisHash,
    system: this.system,
    version: () => this.version,
    isBehind: () => this.isBehind,
    isOnDisk: (id) => !this.unsaved.values().some((each) => bytesKey(each) === bytesKey(id)),
    isUncut: ({ author, id }) =>
      isUncut(this.system.standingOf(author), this.context.ancestry.positionOf(id)),
    isByAdmin: ({ author, id }) =>
      mayAdminister(roleOfSystemOp(this.system.standingOf(author)!, this.context.ancestry.positionOf(id))),
    settle: async () => {
      await Promise.resolve();
      this.isBehind = false;
      this.unsaved.clear();
    },
  };

  /** Ann and Ben are members. */
  constructor(steps = "") {
    super();
    this.play(`ann raise 3; ann admit ben writer; ${steps}`);
  }

  keyringOf(name: string): Keyring {
    const counted: typeof wrap = (key, identity) => {
      this.wrapCount += 1;
      return wrap(key, identity);
    };
    return new Keyring(this.source, recipientOf(seedOf(name)), {
      wrap: counted,
      clock: { now: () => this.nowMs },
    });
  }

  /** Returns the id of the key. */
  writeKey(author: string, keyring = this.keyringOf(author)): Uint8Array {
    return keyIn(this.add(author, keyring.makeKey(this.random)).op)!.id;
  }

  /** Writes a key with the present basis, and with wraps for these names in the order given. */
  forgeKey(author: string, names: readonly string[], change: Partial<keys.Key> = {}): StoreKey {
    const { basis } = keyIn(this.keyringOf("stranger").makeKey(this.random))!;
    const key = new StoreKey(this.random.bytes(32), this.genesisHash);
    const wraps = concatBytes(...names.map((name) => wrap(key, keyOf(name))));
    this.add(author, toSystemOp({ id: key.id, basis, wraps, older: new Uint8Array(), ...change }));
    return key;
  }
}
