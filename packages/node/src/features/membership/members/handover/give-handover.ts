/**
 * The removed device's side of a handover. It offers its own writes in each store, and then the files that no member is known to
 * hold. The peer decides what it takes.
 *
 * A handover is not a receipt, because the writes are cut and the peer may free their files. So this node still counts all of it as
 * unconfirmed, and does not give up its copy without `force`.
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

/** Resolves with false if more may be handed over later. Rejects if the connection fails. */
export async function giveHandover(root: Store, peer: PubKey, ports: HandoverPorts): Promise<boolean> {
  const { clock, catalog, startup, membership, dialler, signal } = ports;
  // A node that has just started is refused before its children are open, and a handover that has ended is not repeated.
  await startup.whenFamilyOpen(idText(root.id));
  // Anybody whom a link names can claim that this node was removed.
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
    // A node withholds its writes while its clock seems to be ahead, as it does for a while after the machine has slept.
    return !giver.isEarly && stores.every(({ history }) => history.unsent.isEmpty);
  } finally {
    channel.abort();
  }
}

interface Reply {
  readonly isAccepted: boolean;
  readonly tips: readonly Tip[];
}

class Giver {
  /** Whether the peer has put off a request. */
  isEarly = false;
  readonly #channel: TimedChannel;
  readonly #ports: HandoverPorts;

  constructor(channel: TimedChannel, ports: HandoverPorts) {
    this.#channel = channel;
    this.#ports = ports;
  }

  /** The writes of all stores come first, so that no file uses up their room. */
  async run(root: Store, stores: readonly Store[]): Promise<void> {
    const hello = { ...bareHello(root.genesisHash), handover: true };
    await this.#channel.send(encodeFrame({ oneofKind: "hello", hello }));
    if (!(await this.#reply()).isAccepted) return;

    const accepted: Store[] = [];
    for (const store of stores) {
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
      // The feed takes the peer to have the writes of all other authors.
      await feed.catchUp([...history.tips().filter((tip) => !isOwn(tip)), ...heldTips.filter(isOwn)]);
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
    await store.state?.rebuilt();
    // `copies` leaves out the person's other devices if they may have been removed too.
    const counting = holdings.copies(store);
    const holders = files.copies.storeHolders().filter((key) => counting.has(bytesKey(key)));
    const stranded = (await files.copies.here()).filter(
      (file) => files.copies.holdersOf(file, holders).length === 0,
    );

    for (const file of stranded.sort((a, b) => Number(a.size - b.size))) {
      if (!(await this.#ask(store, { fileHash: file.hash, fileSize: file.size })).isAccepted) continue;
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
