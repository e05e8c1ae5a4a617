/** All members of a cluster must have the same timeouts. */
export interface RaftOptions {
  /** A follower starts an election after 1 to 2 times this long without a leader (Raft §5.2). */
  readonly electionTimeoutMs: number;
  readonly heartbeatMs: number;
  /** After the leader's connection breaks, the voters start elections at moments spread over this range. */
  readonly suspicionMs: readonly [from: number, to: number];
  /**
   * Lets the leader answer reads without messages if a majority has replied recently. `driftMax` is the
   * fraction by which one member's clock may run faster than another's. Default: no leases. They are unsafe
   * if a machine can be frozen without its clock noticing.
   */
  readonly lease: { readonly driftMax: number } | undefined;
  /** Data in one message. A larger entry is sent by itself. */
  readonly messageBytesMax: number;
  readonly messageEntriesMax: number;
  /** The flow-control window of each follower. */
  readonly inflightMessagesMax: number;
  readonly inflightBytesMax: number;
  /** Beyond this, the leader refuses proposals. */
  readonly uncommittedBytesMax: number;
  readonly chunkBytesMax: number;
  /** Committed data in one `Ready`. */
  readonly applyBytesMax: number;
  /** Pending reads at one member. */
  readonly readsMax: number;
}

export const defaultRaftOptions: RaftOptions = {
  electionTimeoutMs: 1000,
  heartbeatMs: 100,
  suspicionMs: [10, 120],
  lease: undefined,
  messageBytesMax: 1 << 20,
  messageEntriesMax: 4096,
  inflightMessagesMax: 256,
  inflightBytesMax: 8 << 20,
  uncommittedBytesMax: 64 << 20,
  chunkBytesMax: 256 << 10,
  applyBytesMax: 16 << 20,
  readsMax: 10_000,
};
