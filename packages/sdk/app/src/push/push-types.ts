/** The public types of `team.push`, with which a person gets a team's notices while the app is closed (notices.md). */
import type { Live } from "@lattice/store/live";

/** Why this device cannot get pushes. */
export type PushReason =
  /** This is Node, or a browser without Web Push or without a push service. */
  | "unsupported"
  /** An iPhone or iPad has push only in an app that was added to the home screen. */
  | "needs-install"
  /** The page has no service worker, as under `vite` or with `offline: false`. */
  | "no-worker"
  /** The user has blocked notifications, and can allow them only in the browser's settings. */
  | "denied"
  | "no-keeper"
  /** The keeper's operator has not turned push on. */
  | "keeper-off"
  /** The keeper does not post to this browser's push service. */
  | "service-not-allowed";

/** The value of {@link TeamPush.status}. */
export interface PushStatus {
  /** With `pending`, push is enabled, but no keeper has the subscription yet, or that keeper is away while another one answers. The page keeps trying. */
  readonly state: "off" | "on" | "pending" | "unavailable";
  /** Set if the state is `unavailable`. */
  readonly reason?: PushReason;
  /** Set if the state is `unavailable` although push is enabled. Pushes then resume by themselves, unless `disable` is called. */
  readonly isEnabled?: true;
  /** The number of pushes to this device that the keeper has dropped, because a sender was over its limit. */
  readonly droppedCount: number;
}

/** The argument of {@link TeamPush.enable}. */
export interface EnablePushOptions {
  /** The title to show if a notice cannot be opened, such as "News in your club". The keeper can read it. */
  readonly fallback: string;
}

/** Web Push for one team on this device. The functions need no `this`. */
export interface TeamPush {
  /**
   * Asks for the permission, and has the team's notices for this person shown as notifications from now on. Call it
   * from a click, before any `await`. Offline it resolves too, and `status` is `pending` until a keeper is reachable.
   * Throws `permission-denied` if the user does not allow it, and `failed-precondition` if push is unavailable.
   *
   * @example
   * ```ts
   * await team.push.enable({ fallback: "News in your club" });
   * ```
   */
  readonly enable: (options: EnablePushOptions) => Promise<void>;
  /** Ends the pushes of this team to this device. Those of other teams go on. */
  readonly disable: () => Promise<void>;
  /** Whether pushes arrive, or why they cannot. */
  readonly status: Live<PushStatus>;
}
