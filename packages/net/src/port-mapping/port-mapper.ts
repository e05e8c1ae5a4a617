/**
 * Keeps this node's port forwarded by the router, so that peers outside can dial it.
 *
 * Home routers accept such requests in one of three protocols: PCP, NAT-PMP or UPnP. This asks in all of them and uses
 * the first that works. A mapping expires, and a router forgets it when it restarts, so it is renewed regularly. It is
 * removed when the node stops.
 */
import { isDeepStrictEqual } from "node:util";
import { formatEndpoint } from "../address.ts";
import { Cancellation } from "../cancellation.ts";
import type { LocalNetwork } from "../lan/local-network.ts";
import type { Forwarded, NotForwarded, PortMappingOutcome } from "./outcome.ts";
import { REQUEST_TIMEOUT_MS, requestMappings, type Mapping, type Search } from "./request-mappings.ts";

/** Much shorter than the lease, because a router forgets its mappings when it restarts. */
const RENEW_MS_MAX = 600_000;
const RENEW_MS_MIN = 10_000;
/** All machines hear an announcement at once, so each waits for a random part of this (RFC 6886 §3.7). */
const ANNOUNCEMENT_DELAY_MS_MAX = 5_000;

interface PortMapperOptions {
  readonly networks: () => readonly LocalNetwork[];
  readonly search: Search;
  readonly watchAnnouncements: (onAnnouncement: (router: string) => void) => Disposable;
  /** Called only if the outcome differs from the last one. */
  readonly onChange: (outcome: PortMappingOutcome) => void;
}

export class PortMapper {
  readonly #options: PortMapperOptions;
  readonly #closed = new AbortController();
  /** All that a router may still have, oldest first. */
  #mappings: readonly Mapping[] = [];
  #outcome: PortMappingOutcome | undefined;
  /** The latest attempt; undefined before the start. */
  #attempt: Promise<void> | undefined;
  #isRenewalWaiting = false;
  #timer: NodeJS.Timeout | undefined;
  #announcementTimer: NodeJS.Timeout | undefined;
  #announcements: Disposable | undefined;
  #retryMs = RENEW_MS_MIN;

  constructor(options: PortMapperOptions) {
    this.#options = options;
  }

  get addresses(): string[] {
    return this.#outcome?.state === "forwarded" ? this.#outcome.outside.map(formatEndpoint) : [];
  }

  /** Can be called again. Never rejects. */
  start(): Promise<void> {
    return (this.#attempt ??= this.#map());
  }

  noteNetworkChanged(): void {
    this.#retryMs = RENEW_MS_MIN;
    this.#renew();
  }

  async close(): Promise<void> {
    this.#closed.abort();
    await this.#attempt;
    clearTimeout(this.#timer);
    clearTimeout(this.#announcementTimer);
    this.#announcements?.[Symbol.dispose]();
    this.#announcements = undefined;
    const mappings = this.#mappings;
    this.#mappings = [];
    await remove(mappings);
  }

  #renew(): void {
    if (this.#attempt === undefined || this.#isRenewalWaiting) return;
    this.#isRenewalWaiting = true;
    this.#attempt = this.#attempt.then(() => {
      this.#isRenewalWaiting = false;
      return this.#map();
    });
  }

  async #map(): Promise<void> {
    const { networks, search } = this.#options;
    const { signal } = this.#closed;
    if (signal.aborted) return;
    clearTimeout(this.#timer);
    const result = await requestMappings({ networks: networks(), search, earlier: this.#mappings, signal });
    const fresh = Array.isArray(result) ? result : [];
    await this.#replace(fresh);
    if (signal.aborted) return;
    this.#retryMs = fresh.length === 0 ? 2 * this.#retryMs : RENEW_MS_MIN;
    const dueMs = fresh.length === 0 ? this.#retryMs : Math.min(...fresh.map(({ seconds }) => seconds * 500));
    this.#timer = setTimeout(
      () => this.#renew(),
      Math.max(RENEW_MS_MIN, Math.min(RENEW_MS_MAX, dueMs)),
    ).unref();
    // A new mapping may have ended already, with its lease or with this machine's address.
    this.#report(this.#forwardedOr(Array.isArray(result) ? { state: "silent" } : result));
  }

  /** Also removes what the same router still forwards to an earlier address or from an earlier port. */
  async #replace(fresh: readonly Mapping[]): Promise<void> {
    const stale: Mapping[] = [];
    const kept: Mapping[] = [];
    for (const old of this.#mappings) {
      const successor = fresh.find(({ inside }) => inside.carrier === old.inside.carrier);
      if (successor === undefined || !replaces(successor, old)) {
        if (old.kind === "permanent" || this.#holds(old)) kept.push(old);
      } else if (old.kind === "permanent" && successor.outsidePort !== old.outsidePort)
        stale.push({ ...old, gateway: successor.gateway });
    }
    this.#mappings = [...kept, ...fresh];
    await remove(stale);
  }

  /** A mapping outlives a renewal that the router has missed. */
  #forwardedOr(obstacle: NotForwarded): PortMappingOutcome {
    return (obstacle.state === "silent" ? this.#forwarded() : undefined) ?? obstacle;
  }

  #forwarded(): Forwarded | undefined {
    const holding = this.#mappings.filter((each) => this.#holds(each));
    const latest = holding.at(-1);
    if (latest === undefined) return undefined;
    const mappings = holding.filter(
      (each) => each.outsideHost === latest.outsideHost && replaces(latest, each),
    );
    return {
      state: "forwarded",
      router: latest.gateway.router,
      protocol: latest.gateway.protocol,
      outside: mappings
        .map(({ inside, outsideHost, outsidePort }) => ({
          carrier: inside.carrier,
          host: outsideHost,
          port: outsidePort,
        }))
        .toSorted((a, b) => a.carrier.localeCompare(b.carrier)),
      isPermanent: mappings.some(({ kind }) => kind === "permanent"),
    };
  }

  #holds({ inside, sinceMs, seconds }: Mapping): boolean {
    return (
      Date.now() < sinceMs + seconds * 1000 &&
      this.#options.networks().some(({ host }) => host === inside.host)
    );
  }

  #report(outcome: PortMappingOutcome): void {
    if (outcome.router !== undefined)
      this.#announcements ??= this.#options.watchAnnouncements((router) => this.#onAnnouncement(router));
    if (isDeepStrictEqual(outcome, this.#outcome)) return;
    this.#outcome = outcome;
    this.#options.onChange(outcome);
  }

  #onAnnouncement(router: string): void {
    if (router !== this.#outcome?.router) return;
    this.#announcementTimer ??= setTimeout(() => {
      this.#announcementTimer = undefined;
      this.noteNetworkChanged();
    }, Math.random() * ANNOUNCEMENT_DELAY_MS_MAX).unref();
  }
}

/**
 * Whether both mappings are on the same router. Many routers have the same inside address, so one more address must
 * match.
 */
function replaces(successor: Mapping, old: Mapping): boolean {
  return (
    successor.gateway.router === old.gateway.router &&
    successor.gateway.protocol === old.gateway.protocol &&
    (successor.inside.host === old.inside.host || successor.outsideHost === old.outsideHost)
  );
}

async function remove(mappings: readonly Mapping[]): Promise<void> {
  using call = new Cancellation({ timeoutMs: REQUEST_TIMEOUT_MS });
  // Small routers serve one request at a time. The newest mappings are the most likely to exist.
  // A mapping that the router does not remove leads to a closed port.
  for (const { gateway, inside, outsidePort, kind } of mappings.toReversed())
    if (kind !== "manual") await gateway.unmap(inside, outsidePort, call.signal).catch(() => undefined);
}
