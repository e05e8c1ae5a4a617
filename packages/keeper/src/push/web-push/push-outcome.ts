/** What the answer of a push service means. */
import { RETRY_AFTER_MS_MAX } from "./limits.ts";
import { serviceReason } from "./service-reason.ts";

export type PushOutcome =
  | { readonly kind: "sent" }
  /** The subscription has ended. */
  | ({ readonly kind: "gone" } & Explanation)
  /** `afterMs` is the pause that the service has asked for. */
  | ({ readonly kind: "retry"; readonly afterMs?: number } & Explanation)
  /** The same push would fail again. */
  | ({ readonly kind: "refused" } & Explanation)
  /** The keeper has not asked the service. */
  | ({ readonly kind: "cancelled" | "expired" } & Explanation);

/** For the operator's log. */
interface Explanation {
  /** In the keeper's words. It names the service's host, and never the secret path of the endpoint. */
  readonly cause: string;
  /** In the service's words, from `serviceReason`. */
  readonly reason?: string;
}

/** Microsoft's service throttles with 406. */
const RETRY_STATUSES: ReadonlySet<number> = new Set([406, 408, 429]);
/** Google answers so, with the status 500, for some subscriptions that never work again. */
const PERMANENT_ERROR = "permanent internal error";

/** `secrets` is the text of the request that must not reach the log. */
export async function outcomeOf(
  response: Response,
  { host, secrets, nowMs }: { host: string; secrets: string; nowMs: number },
): Promise<PushOutcome> {
  const { ok, status, headers } = response;
  // Microsoft also answers with a success if it has discarded the push.
  const discarded = /^(channelthrottled|dropped)$/.exec(
    headers.get("x-wns-status")?.toLowerCase() ?? "",
  )?.[0];
  if (ok && discarded === undefined) return { kind: "sent" };
  const cause = `${host} answered ${status}${ok ? ` with X-WNS-Status: ${discarded}` : ""}`;
  if (!ok && status < 400) return { kind: "refused", cause: `${cause}, and a keeper follows no redirect` };

  const reason = await serviceReason(response, secrets);
  const explanation = { cause, ...(reason !== "" && { reason }) };
  if (status === 404 || status === 410 || reason.startsWith(PERMANENT_ERROR))
    return { kind: "gone", ...explanation };
  if (status >= 500 || RETRY_STATUSES.has(status) || discarded === "channelthrottled") {
    const afterMs = pauseMs(headers.get("retry-after") ?? "", nowMs);
    return { kind: "retry", ...(afterMs !== undefined && { afterMs }), ...explanation };
  }
  return { kind: "refused", ...explanation };
}

/** `Retry-After` is a number of seconds or a date. */
function pauseMs(header: string, nowMs: number): number | undefined {
  if (/^\d+$/.test(header)) return Math.min(Number(header) * 1_000, RETRY_AFTER_MS_MAX);
  const dateMs = header.endsWith(" GMT") ? Date.parse(header) : Number.NaN;
  if (Number.isNaN(dateMs)) return undefined;
  return Math.min(Math.max(dateMs - nowMs, 0), RETRY_AFTER_MS_MAX);
}
