/**
 * How a part of the protocol attaches to a session.
 *
 * A session itself only exchanges intentions. Everything else, such as receipts or presence, is an extension with frames
 * of its own. A peer treats a frame that it does not know as a fault. So a new extension has a flag in the hello, and is
 * active only if both hellos have it. The session calls its active extensions in the order of their list.
 */
import type { Store } from "@lattice/kernel";
import type { Feed, SharedStore } from "@lattice/kernel/internal";
import type { Intention, PubKey } from "@lattice/model";
import type { sync } from "@lattice/proto";
import type { Messages } from "./frames.ts";
import type { Outgoing } from "./outbox.ts";

/** Each session has its own instance. If `receive` or `open` throws, the session ends; `invalid-argument` blames the peer. */
export interface SessionExtension {
  /** Without a flag, the extension is active from the start. */
  readonly flag?: HelloFlag;
  /** A handler for each kind of frame. The content comes from the peer, so check it with `checkShape`. */
  readonly receive: { readonly [Kind in keyof Messages]?: (message: Messages[Kind]) => void };
  /** Whether its frames need not wait until the batches before them are on disk. */
  readonly isIndependent?: boolean;
  /** Whether it has taken this session out of the spanning tree, so that new intentions travel through others. */
  readonly isLazy?: boolean;
  /** Whether it is lazy only because it is a tunnel, and new intentions travel through the relay's own copy. */
  readonly isBypassed?: boolean;
  /** Whether the peer would drop batches now, so that none is sent. A later comparison finds what it has missed. */
  readonly holdsBack?: boolean;
  /** Called before a batch is sent, and may delay it. All later frames wait too, so the delay must be short. */
  beforeBatch?(): Promise<unknown> | undefined;
  /** Called before a batch is taken in, and may delay that. False drops the batch. */
  screen?(batch: sync.Batch): boolean | Promise<boolean>;
  /** The log has taken these from a batch. */
  onTaken?(witnessed: readonly Intention[]): void;
  /** The peer's hello has arrived. An extension with a flag must not send before this. */
  open?(): void;
  /** Both sides have caught up with each other's frontier. */
  onLive?(): void;
  onCompared?(isSame: boolean): void;
  close?(): void;
}

export type HelloFlag = keyof {
  [Field in keyof sync.Hello as true extends sync.Hello[Field] ? Field : never]: true;
};

/** What the extensions of this package see of their session. */
export type SharedPort = SessionPort<SharedStore>;

/** What an extension sees of its session. Its store has the type that the session was started with. */
export interface SessionPort<Given extends SharedStore = Store> {
  readonly store: Given;
  readonly peer: PubKey;
  /** Undefined until the peer's hello has arrived. */
  readonly software: PeerSoftware | undefined;
  /** Whether this session is outside the spanning tree, so that new intentions travel through others. */
  readonly isLazy: boolean;
  /** Whether it is lazy only because it is a tunnel; see `PushTree`. */
  readonly isBypassed: boolean;
  /** Set if the peer is on another checkpoint. No extension with a flag is active then. */
  readonly apart: { readonly checkpoint: Uint8Array | undefined } | undefined;
  readonly isClosed: boolean;
  /** The intentions that the peer gets without asking. */
  readonly feed: Pick<Feed, "pause" | "resume" | "sendOwn">;
  /** Whether the peer may get content of the store at this moment. */
  mayRead(): boolean;
  /** Whether the peer may get intentions at this moment, and would not drop them. */
  maySendBatch(): boolean;
  /** Queues a frame ahead of all intentions. A function is called when its turn comes, so that a slow peer gets current data. */
  send(frame: Outgoing): void;
}

/** The versions that the peer's software supports. */
export interface PeerSoftware {
  /** See `STORE_LEVEL`. */
  readonly level: number;
  /** The highest schema of the store's type that it can read. 0 if unknown. */
  readonly schema: number;
  /** Such as "1.2.0". Absent if the peer does not report it. */
  readonly version?: string;
}
