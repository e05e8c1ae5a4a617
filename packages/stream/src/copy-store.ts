import { join } from "node:path";
import {
  beginCopy,
  loadIdentity,
  verifyGenesis,
  type Offered,
  type OpenStoreOptions,
  type Store,
} from "@lattice/kernel";
import {
  checkArguments,
  checkOptions,
  decodeIntention,
  equalBytes,
  idBytes,
  idText,
  LatticeError,
  signConnection,
  STORE_ID_BYTES,
  storeIdOf,
} from "@lattice/model";
import type { ByteStream } from "./carrier.ts";
import { dial, greet } from "./dial.ts";
import { judgePeer, refusalError } from "./refusals.ts";
import { runSession } from "./session.ts";

/** Options of `copyStore`. */
export interface CopyOptions<Client> extends Pick<OpenStoreOptions<Client>, "directory" | "type" | "signer"> {
  /** `store.id` of the original, or its text. With it, the peer cannot pass off another store. */
  readonly id: Uint8Array | string;
  /** Ends the call with `cancelled`. */
  readonly signal?: AbortSignal | undefined;
}

/** Returns the author that a store in this directory has, for `admit`. Creates the identity, but no store. */
export function authorIn(directory: string): string {
  checkArguments("authorIn", [directory], ["directory: string"]);
  return idText(loadIdentity(join(directory, "identity.key")).publicKey);
}

/**
 * Copies the store that `serveStore` serves at the other end of a stream, closes the stream, and returns the open
 * copy. A member must have admitted `authorIn(directory)`. Throws as `syncStore` does. If the directory has the
 * copy or a part of it, only the rest is fetched. Until a first copy has succeeded, nothing else opens the directory.
 */
export async function copyStore<Client>(
  stream: ByteStream,
  options: CopyOptions<Client>,
): Promise<Store<Client>> {
  checkOptions<CopyOptions<unknown>>("copyStore", options, {
    directory: "string",
    type: "object",
    id: "string|object",
    signer: "object?",
    signal: "signal?",
  });
  const { directory } = options;
  return await dial(stream, options.signal, async (link) => {
    const id = idBytes("the id of the store", options.id, STORE_ID_BYTES);
    const copy = beginCopy(options);
    const { signer } = copy;
    const prove = (connection: Uint8Array): Uint8Array => signConnection(signer, connection);
    const { peer, genesis } = await greet(link, { author: signer.publicKey, prove });
    assertGenesisOf(id, genesis);

    const store = await copy.open(genesis);
    try {
      if (!equalBytes(store.id, id))
        throw new LatticeError(
          "failed-precondition",
          `${directory} has another store, which openStore may have created: choose a new directory for the copy`,
        );
      const refusal = judgePeer(store, peer);
      if (refusal !== undefined && refusal !== "stranger") throw refusalError(refusal, "this copy", peer);
      const { difference } = await runSession(store, link, { peer, mode: "copy" });
      if (!store.roster.can(store.author, "read")) throw refusalError("stranger", "the peer", store.author);
      copy.finish();
      // The copy is complete, so that a peer's claim cannot keep it from opening.
      if (difference !== undefined) throw difference;
      return store;
    } catch (error) {
      await store.close();
      throw error;
    }
  });
}

function assertGenesisOf(id: Uint8Array, genesis: Offered): void {
  try {
    const intention = decodeIntention(genesis.body);
    if (typeof intention !== "string" && equalBytes(storeIdOf(intention.hash), id))
      return void verifyGenesis(genesis, intention.hash);
  } catch {
    // An invalid signature gets the same error.
  }
  throw new LatticeError(
    "failed-precondition",
    `the peer has another store than ${idText(id)}: check the id and the peer's address`,
  );
}
