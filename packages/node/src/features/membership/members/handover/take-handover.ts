/**
 * The receiving side of a *handover*, in which a removed device delivers its last writes and files (weaver.md §7). The
 * receiver is a member, or a *keeper*: a server that stores a team's encrypted data.
 *
 * Say Ben writes offline on Monday, and Ann removes him on Tuesday. The removal has a *cut*, which names his last
 * writes that count. Ann had not seen Monday's writes, so they lie beyond it and have no effect. This node takes them
 * anyway, because an admin is then told of them, and can choose to let them count.
 *
 * All that comes from the device is untrusted, so these invariants hold:
 *
 *  1. The device learns only which of its own writes and files this node takes.
 *  2. A store takes nothing before it has the removal's cut. Until then, a write that it takes would count, and the
 *     cut might then include it although no admin has chosen that.
 *  3. All that is taken fits into the *allowance*: a limit of bytes and days, which the devices of one person share.
 *     So a removed person cannot fill this node's disk.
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
/** The device should try again later. */
const EARLY: Reply = { isEarly: true };
/** The device should not repeat this request. */
const REFUSED: Reply = {};

/**
 * Answers the device's requests until the channel ends, and then rejects. The caller has read the first frame, the
 * hello. `root` is the store that lists the members, and the handover covers its child stores too.
 */
export async function takeHandover(root: Store, open: OpenChannel, ports: HandoverPorts): Promise<void> {
  // This waits for all children. One that is not open would look unknown, so its writes would be refused for good. The
  // allowance would also miss what that child has taken before.
  await ports.startup.whenFamilyOpen(idText(root.id));
  const channel = new TimedChannel(open, ports);
  const { peer } = open.channel;
  // This is undefined if the device may hand over nothing, as when it is still a member, or was removed as stolen.
  const removal = removalOf(root, peer, ports.membership);
  const allowance = removal && new Allowance(root, removal, ports);
  if (allowance?.isOpen !== true) return await turnAway(channel, REFUSED);
  // Only one device of a person is served at a time, or two could spend the same bytes of their allowance.
  if (ports.busy.has(allowance.name)) return await turnAway(channel, EARLY);

  ports.busy.add(allowance.name);
  try {
    await new Taker({ root, peer, channel, allowance }, ports).run();
  } finally {
    ports.busy.delete(allowance.name);
  }
}

/** Replies, and waits for the device to end the channel. Ending it here could drop the reply. */
async function turnAway(channel: TimedChannel, reply: Reply): Promise<void> {
  await channel.send(encodeReply(reply));
  await channel.receive();
}

function encodeReply(reply: Reply): Uint8Array {
  return sync.HandoverReply.toBinary({ isAccepted: false, isEarly: false, tips: [], ...reply });
}

interface Handover {
  readonly root: Store;
  /** The removed device. */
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

  /** A request names a store by `genesisHash`. It brings writes, announces a file, or asks what this node has. */
  async #answer({ genesisHash, writes, fileHash, fileSize }: sync.HandoverRequest): Promise<Reply> {
    const { root, peer, allowance } = this.#handover;
    const { catalog, membership } = this.#ports;
    // This is checked for each request. An admin may have readmitted the device meanwhile, or removed it again as
    // stolen.
    const removal = removalOf(root, peer, membership);
    if (removal === undefined || !allowance.isOpen) return REFUSED;
    const store = [root, ...catalog.below(root)].find((each) => equalBytes(each.genesisHash, genesisHash));
    if (store === undefined) return REFUSED;
    // A child store gets its cut separately from an admin, so that may still come.
    if (!isCutIn(store, removal)) return EARLY;

    if (writes !== undefined) return await this.#takeWrites(store, writes, removal);
    if (fileHash !== undefined)
      return await this.#takeFile(store, { hash: fileHash.slice(), size: fileSize });
    // The *tips* are the device's last writes that this node has, so it can send only the rest.
    return { ...ACCEPTED, tips: store.history.tips(peer) };
  }

  async #takeWrites(store: Store, batch: sync.Batch, { member, untilMs }: Removal): Promise<Reply> {
    const { allowance } = this.#handover;
    if (!isBatch(batch)) return REFUSED;
    // `untilMs` is the time of the removal. A write that is dated later was not made as a member, and is refused.
    const limits = { author: member, untilMs, bytesMax: allowance.leftBytes() };
    // `taken` is the start of the batch that may be stored, and `obstacle` says why the rest may not.
    const { taken, cost, obstacle } = screenWrites(store, fromBatchFrame(batch), limits);

    if (taken.length > 0) {
      // The allowance also reads the logs, so noting the cost after `ingest` could count these writes twice.
      allowance.noteWrites(cost);
      // `witnessed` are the writes that the store has found valid, and has added to its log.
      const { witnessed } = await store.ingest(taken);
      const bytes = witnessed.reduce((sum, { body }) => sum + body.length, 0);
      // Only a keeper has `keeping`. It charges these bytes to the team's quota.
      this.#ports.keeping?.handovers?.countWrites(store, bytes);
      // No honest device sends an invalid write. The writes after one would wait in the store's buffer and not in its
      // log, where the allowance counts them. So one invalid write ends the allowance of the whole person.
      const isHostile = witnessed.length < taken.length;
      await allowance.save({ isHostile });
      if (isHostile) return REFUSED;
    }
    if (obstacle === undefined) return ACCEPTED;
    // A *parent* is an earlier write that this one depends on. A missing one may still arrive from a member.
    return obstacle === "parent" ? EARLY : REFUSED;
  }

  /**
   * Accepts a file, receives its content, and returns a second reply for the end of the transfer.
   *
   * A file is accepted even if this node has it from a member. Otherwise the device could guess a file's content, and
   * learn from the reply whether the team has stored it since the removal.
   */
  async #takeFile(store: Store, file: FileRef): Promise<Reply> {
    const { channel, allowance } = this.#handover;
    const { files: all, keeping } = this.#ports;
    if (all === undefined || store.type.files === undefined || !isFileRef(file)) return REFUSED;
    const name = `${toHex(store.id)}/${toHex(file.hash)}-${file.size}`;
    // The person has handed this file over before, so this refusal reveals nothing new.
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
