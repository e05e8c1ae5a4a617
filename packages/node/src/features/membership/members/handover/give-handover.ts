/**
 * The removed device's side of a *handover*, in which it delivers its last writes to a peer that refuses to sync with
 * it (weaver.md §7). It offers its own writes in each store, and then the files that no member is known to hold. The
 * stores are the *root*, which lists the members, and its children.
 *
 * The peer decides what it takes. The writes have no effect unless an admin chooses to keep them, so the peer may
 * delete their files again. A handover is therefore not a confirmation that the data is safe. This node still does not
 * delete its copy unless the user forces that.
 */
import type { Store, Tip } from "@lattice/kernel";
import { bytesKey, equalBytes, idText, withTimeout, type PubKey } from "@lattice/model";
import { decodeBounded, sync } from "@lattice/proto";
import {
  bareHello,
  encodeFrame,
  FRAME_FIELD_COUNT_MAX,
  isTip,
  SYNC_PROTOCOL,
  toBatchMessage,
} from "@lattice/sync";
import { DIAL_WAIT_MS } from "../../../../limits.ts";
import type { HandoverPorts } from "./handover-ports.ts";
import { TimedChannel } from "./timed-channel.ts";

/** Resolves with false if the peer's next refusal should start another attempt. Rejects if the connection fails. */
export async function giveHandover(root: Store, peer: PubKey, ports: HandoverPorts): Promise<boolean> {
  const { clock, catalog, startup, membership, dialler, signal } = ports;
  // A peer can refuse this node right after its start, before its children are open. A finished handover is not
  // repeated, so their writes would be left out.
  await startup.whenFamilyOpen(idText(root.id));
  // Any peer can claim that this node was removed, so it gets only the stores that it may read. A `seq` of 0 says that
  // this node has written nothing there.
  const stores = [root, ...catalog.below(root)].filter(
    (store) => store.history.local.ownTip().seq > 0 && membership.mayRead(store, peer),
  );
  if (stores.length === 0) return false;

  const channel = await withTimeout({ clock, timeoutMs: DIAL_WAIT_MS, signal }, (over) =>
    dialler.open(peer, SYNC_PROTOCOL, { signal: over }),
  );
  try {
    const frames = channel.frames[Symbol.asyncIterator]();
    const giver = new Giver(new TimedChannel({ channel, frames }, ports), ports);
    await giver.run(root, stores);
    // `unsent` are writes that this node withholds while its clock seems to be ahead, as after the machine has slept.
    // They need a later handover.
    return !giver.isEarly && stores.every(({ history }) => history.unsent.isEmpty);
  } finally {
    channel.abort();
  }
}

interface Reply {
  readonly isAccepted: boolean;
  /** The last writes of this node that the peer has. */
  readonly tips: readonly Tip[];
}

class Giver {
  /** Whether the peer has answered that it may take something later, but not yet. */
  isEarly = false;
  readonly #channel: TimedChannel;
  readonly #ports: HandoverPorts;

  constructor(channel: TimedChannel, ports: HandoverPorts) {
    this.#channel = channel;
    this.#ports = ports;
  }

  /** The writes of all stores come first, because the peer limits the bytes, and files could use them up. */
  async run(root: Store, stores: readonly Store[]): Promise<void> {
    const hello = { ...bareHello(root.genesisHash), handover: true };
    await this.#channel.send(encodeFrame({ oneofKind: "hello", hello }));
    if (!(await this.#reply()).isAccepted) return;

    const accepted: Store[] = [];
    for (const store of stores) {
      // An empty request asks which writes of this node the peer has.
      const { isAccepted, tips } = await this.#ask(store, {});
      if (!isAccepted) continue;
      accepted.push(store);
      await this.#giveWrites(store, tips);
    }
    for (const store of accepted) await this.#giveFiles(store);
  }

  async #giveWrites(store: Store, heldTips: readonly Tip[]): Promise<void> {
    const { history, author } = store;
    const isOwn = (tip: Tip): boolean => equalBytes(tip.author, author);
    const feed = history.feed(() => undefined);
    try {
      // The feed yields what a peer with these last writes lacks. It is told that the peer has all writes of other
      // authors, so it yields only this node's.
      await feed.catchUp([...history.tips().filter((tip) => !isOwn(tip)), ...heldTips.filter(isOwn)]);
      // `take` returns a batch, or something else once there is none left.
      for (let items = feed.take(); typeof items === "object"; items = feed.take())
        if (!(await this.#ask(store, { writes: toBatchMessage(items) })).isAccepted) return;
    } finally {
      feed.close();
    }
  }

  async #giveFiles(store: Store): Promise<void> {
    const { holdings, signal } = this.#ports;
    const files = await this.#ports.files?.ifUsed(store);
    if (files === undefined) return;
    // Only a complete state knows all files that the store refers to.
    await store.state?.rebuilt();
    // A file is safe only with a member that stays. `copies` leaves out the person's other devices if they may have
    // been removed too.
    const trusted = holdings.copies(store);
    const holders = files.copies.storeHolders().filter((key) => trusted.has(bytesKey(key)));
    const onlyHere = (await files.copies.here()).filter(
      (file) => files.copies.holdersOf(file, holders).length === 0,
    );

    // Small files come first, so that the most fit into the peer's limit.
    for (const file of onlyHere.sort((a, b) => Number(a.size - b.size))) {
      if (!(await this.#ask(store, { fileHash: file.hash, fileSize: file.size })).isAccepted) continue;
      // A *blob* is a piece of the file. `isPassive` dials nobody for one that is missing.
      for await (const blob of files.fetcher.blobsOf(file, { signal, isPassive: true }))
        await this.#channel.send(blob);
      await this.#reply();
    }
  }

  async #ask({ genesisHash }: Store, fields: Partial<sync.HandoverRequest>): Promise<Reply> {
    await this.#channel.send(sync.HandoverRequest.toBinary({ genesisHash, fileSize: 0n, ...fields }));
    return await this.#reply();
  }

  async #reply(): Promise<Reply> {
    const reply = decodeBounded(sync.HandoverReply, await this.#channel.receive(), FRAME_FIELD_COUNT_MAX);
    this.isEarly ||= reply.isEarly;
    return { isAccepted: reply.isAccepted === true, tips: reply.tips.filter(isTip) as Tip[] };
  }
}
