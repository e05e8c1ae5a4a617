/**
 * The side of a member or keeper in a handover. All that comes from the removed device is untrusted.
 *
 * Invariants
 *  1. The device learns only which of its own writes and files this node takes.
 *  2. A store takes nothing before it has the revocation's cut. So no write counts, and no later cut keeps one unasked.
 *  3. All that is taken fits into the `Allowance`.
 */
import type { Store } from "@lattice/kernel";
import { equalBytes, idText, isFileRef, toHex, type FileRef, type PubKey } from "@lattice/model";
import { decodeBounded, sync } from "@lattice/proto";
import { FRAME_FIELD_COUNT_MAX, fromBatchFrame, isBatch } from "@lattice/sync";
import { Allowance } from "./allowance.ts";
import type { HandoverPorts } from "./handover-ports.ts";
import { isCutIn, removalOf, type Removal } from "./removal.ts";
import { screenWrites } from "./screen-writes.ts";
import { TimedChannel, type OpenChannel } from "./timed-channel.ts";

type Reply = Partial<sync.HandoverReply>;

const ACCEPTED: Reply = { isAccepted: true };
const EARLY: Reply = { isEarly: true };
const REFUSED: Reply = {};

/** Runs until the channel ends, and then rejects. The device's hello has been read. */
export async function takeHandover(root: Store, open: OpenChannel, ports: HandoverPorts): Promise<void> {
  // The writes for a child that is not open yet would be refused for good, and the allowance would not count that child.
  await ports.startup.whenFamilyOpen(idText(root.id));
  const channel = new TimedChannel(open, ports);
  const { peer } = open.channel;
  const removal = removalOf(root, peer, ports.membership);
  const allowance = removal && new Allowance(root, removal, ports);
  if (allowance?.isOpen !== true) return await turnAway(channel, REFUSED);
  // Two devices of a person must not spend the same bytes.
  if (ports.busy.has(allowance.name)) return await turnAway(channel, EARLY);

  ports.busy.add(allowance.name);
  try {
    await new Taker({ root, peer, channel, allowance }, ports).run();
  } finally {
    ports.busy.delete(allowance.name);
  }
}

/** The device ends the channel when it has the reply. Ending it here could drop that. */
async function turnAway(channel: TimedChannel, reply: Reply): Promise<void> {
  await channel.send(encodeReply(reply));
  await channel.receive();
}

function encodeReply(reply: Reply): Uint8Array {
  return sync.HandoverReply.toBinary({ isAccepted: false, isEarly: false, tips: [], ...reply });
}

interface Handover {
  readonly root: Store;
  readonly peer: PubKey;
  readonly channel: TimedChannel;
  readonly allowance: Allowance;
}

class Taker {
  readonly #handover: Handover;
  readonly #ports: HandoverPorts;

  constructor(handover: Handover, ports: HandoverPorts) {
    this.#handover = handover;
    this.#ports = ports;
  }

  async run(): Promise<never> {
    const { channel } = this.#handover;
    await channel.send(encodeReply(ACCEPTED));
    for (;;) {
      const request = decodeBounded(sync.HandoverRequest, await channel.receive(), FRAME_FIELD_COUNT_MAX);
      await channel.send(encodeReply(await this.#answer(request)));
    }
  }

  async #answer({ genesisHash, writes, fileHash, fileSize }: sync.HandoverRequest): Promise<Reply> {
    const { root, peer, allowance } = this.#handover;
    const { catalog, membership } = this.#ports;
    // An admin may have readmitted the device meanwhile, or removed it again as of a time.
    const removal = removalOf(root, peer, membership);
    if (removal === undefined || !allowance.isOpen) return REFUSED;
    const store = [root, ...catalog.below(root)].find((each) => equalBytes(each.genesisHash, genesisHash));
    if (store === undefined) return REFUSED;
    if (!isCutIn(store, removal)) return EARLY;

    if (writes !== undefined) return await this.#takeWrites(store, writes, removal);
    if (fileHash !== undefined)
      return await this.#takeFile(store, { hash: fileHash.slice(), size: fileSize });
    return { ...ACCEPTED, tips: store.history.tips(peer) };
  }

  async #takeWrites(store: Store, batch: sync.Batch, { member, untilMs }: Removal): Promise<Reply> {
    const { allowance } = this.#handover;
    if (!isBatch(batch)) return REFUSED;
    const limits = { author: member, untilMs, bytesMax: allowance.leftBytes() };
    const { taken, cost, obstacle } = screenWrites(store, fromBatchFrame(batch), limits);

    if (taken.length > 0) {
      allowance.noteWrites(cost);
      const { witnessed } = await store.ingest(taken);
      const bytes = witnessed.reduce((sum, { body }) => sum + body.length, 0);
      this.#ports.keeping?.handovers?.countWrites(store, bytes);
      // Writes that follow an invalid one float, outside any count. No honest device sends such a one.
      const isHostile = witnessed.length < taken.length;
      await allowance.save({ isHostile });
      if (isHostile) return REFUSED;
    }
    if (obstacle === undefined) return ACCEPTED;
    return obstacle === "parent" ? EARLY : REFUSED;
  }

  /** The reply does not depend on whether this node has the file, or the device could test guesses about later content. */
  async #takeFile(store: Store, file: FileRef): Promise<Reply> {
    const { channel, allowance } = this.#handover;
    const { files: all, keeping } = this.#ports;
    if (all === undefined || store.type.files === undefined || !isFileRef(file)) return REFUSED;
    const name = `${toHex(store.id)}/${toHex(file.hash)}-${file.size}`;
    if (allowance.hasFile(name)) return REFUSED;
    const files = await all.of(store);
    if (!(await files.hasRoomFor(file))) return EARLY;
    if (!(await allowance.beginFile(name, file))) return REFUSED;

    await channel.send(encodeReply(ACCEPTED));
    await files.receive(file, () => channel.receive());
    await keeping?.handovers?.keepFile(store, file);
    await allowance.endFile(name);
    return ACCEPTED;
  }
}
