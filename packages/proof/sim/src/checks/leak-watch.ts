/** Checks that a node that knows of a removal sends no more intentions to that member, directly or through a relay. */
import { equalBytes, type Hash } from "@lattice/model";
import type { Channel } from "@lattice/net";
import { sync } from "@lattice/proto";
import { decodeFrame, SYNC_PROTOCOL } from "@lattice/sync";
import type { Machine } from "../machine.ts";
import { Violation } from "../violation.ts";

/** Must be called before the node gets the channel. */
export function watchLeaks(machine: Machine, channel: Channel, fail: (violation: Violation) => void): void {
  if (channel.protocol !== SYNC_PROTOCOL) return;
  const send = channel.send.bind(channel);
  let genesisHash: Hash | undefined;
  const check = (bytes: Uint8Array): void => {
    if (genesisHash === undefined) {
      // The side that takes a handover sends no hello, and only replies.
      const { isAccepted, tips } = sync.HandoverReply.fromBinary(bytes);
      if (tips.some(({ author }) => !equalBytes(author, channel.peer)))
        fail(new Violation("secrecy", `${machine.name} told a removed member of the writes of others`));
      if (isAccepted !== undefined) return;
      const first = decodeFrame(bytes);
      if (first.oneofKind === "hello") genesisHash = first.hello.genesisHash as Hash;
      return;
    }
    const store = machine.storeOf(genesisHash);
    if (store === undefined || channel.closed || machine.isDamaged || machine.hadDiskFault) return;
    if (!machine.node!.membersOf(store).isFormerMember(channel.peer)) return;
    if (decodeFrame(bytes).oneofKind === "batch")
      fail(new Violation("secrecy", `${machine.name} sent intentions to a member that it knows is removed`));
  };
  channel.send = (bytes) => {
    check(bytes);
    return send(bytes);
  };
}
