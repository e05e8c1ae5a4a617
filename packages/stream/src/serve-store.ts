import type { Store } from "@lattice/kernel";
import { checkArguments, idText, LatticeError, type PubKey } from "@lattice/model";
import type { ByteStream } from "./carrier.ts";
import { encodeRefusal, encodeWelcome, verifyProof, type Refusal } from "./handshake.ts";
import { PROOF_WAIT_MS } from "./limits.ts";
import { Link } from "./link.ts";
import { assertStore, judgePeer, refusalError, unfitError } from "./refusals.ts";
import { runSession } from "./session.ts";

/** The result of `serveStore`. */
export interface Served {
  /** The author at the other end, if it has proved its key. */
  readonly peer?: string;
  /** Why the peer was refused, or why the sync failed. */
  readonly error?: LatticeError;
}

/**
 * Answers one `syncStore` or `copyStore` at the other end of a stream, and resolves when the stream is closed. It
 * rejects only for invalid arguments, so a server need not await it.
 */
export async function serveStore(store: Store, stream: ByteStream, ...surplus: []): Promise<Served> {
  checkArguments("serveStore", surplus, []);
  assertStore("serveStore", store);
  const link = new Link(stream, "server");
  let known: Served = {};
  try {
    const { peer, binding } = await link.proofWithin(PROOF_WAIT_MS, () => awaitProof(link));
    known = { peer: idText(peer) };
    await welcome(store, link, { peer, binding });
    const { difference } = await runSession(store, link, { peer, mode: "serve" });
    return { ...known, ...(difference && { error: difference }) };
  } catch (error) {
    const failure = LatticeError.from(error);
    return { ...known, error: failure.code === "closed" && store.isOpen ? link.error : failure };
  } finally {
    await link.close();
  }
}

interface Proved {
  readonly peer: PubKey;
  readonly binding: Uint8Array;
}

async function awaitProof(link: Link): Promise<Proved> {
  const binding = await link.binding();
  const { value } = await link.frames.next();
  if (value === undefined) throw link.error;
  const peer = verifyProof(value, "client", binding);
  return typeof peer === "string" ? await refuse(link, peer) : { peer, binding };
}

async function welcome(store: Store, link: Link, { peer, binding }: Proved): Promise<void> {
  const unfit = unfitError(store);
  if (unfit?.code === "closed") throw unfit;
  if (unfit !== undefined) return await refuse(link, "not-plain", unfit);
  const refusal = judgePeer(store, peer);
  if (refusal !== undefined) return await refuse(link, refusal, refusalError(refusal, "this copy", peer));
  const { intention, signature } = store.history.genesis;
  link.trust();
  await link.send(encodeWelcome(store, binding, { body: intention.body, signature }));
}

async function refuse(
  link: Link,
  refusal: Refusal,
  error = refusalError(refusal, "this copy"),
): Promise<never> {
  await link.send(encodeRefusal(refusal));
  throw error;
}
