import type { MemberId, Term } from "./ids.ts";
import type { MemberState } from "./member-state.ts";
import type { Message } from "./message.ts";

/** The behaviour that differs between followers, candidates and leaders (Raft §5.1). */
export interface Role {
  readonly name: "follower" | "pre-candidate" | "candidate" | "leader";
  /** Handles a message of the current term, except vote requests. */
  step(message: Message): void;
  /** `wasStalled`: so much time has passed that this process must have been paused. */
  tick(wasStalled: boolean): void;
  /** A write has become durable. */
  persisted(): void;
  /** Called before a `Ready` is taken, to add pending messages. */
  flush(): void;
  /** Called before another role replaces this one. */
  end(): void;
  describe(): unknown;
  clone(state: MemberState, transitions: Transitions): Role;
}

export type Campaign = "pre-vote" | "vote" | "transfer";

export interface Transitions {
  follow(term: Term, leader: MemberId): void;
  campaign(kind: Campaign): void;
  lead(): void;
  /** Passes a message to the new role. */
  redeliver(message: Message): void;
}
