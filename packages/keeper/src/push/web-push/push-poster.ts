/** Posts one push to the service of one browser, by RFC 8030, 8291 and 8292. The caller queues, limits and retries. */
import { encryptNotification, vapidHeaders } from "@block65/webcrypto-web-push";
import { BoundedCache, defined, withTimeout, type Clock } from "@lattice/model";
import { POST_TIMEOUT_MS, TOKEN_REUSE_MS, TOKENS_MAX, TTL_MS_MAX } from "./limits.ts";
import { isAllowedEndpoint, loggedHost, normalHost } from "./push-hosts.ts";
import { pushMessage, type Push } from "./push-message.ts";
import { checkPushOptions, type PushOptions } from "./push-options.ts";
import { outcomeOf, type PushOutcome } from "./push-outcome.ts";
import { isWellFormed, type PushSubscription } from "./push-subscription.ts";

export interface PushPosterOptions extends PushOptions {
  readonly clock: Clock;
  /** Default: that of Node. */
  readonly fetch?: typeof fetch | undefined;
}

/** The `Authorization` header for one VAPID key at one service. */
interface Token {
  readonly header: Promise<string>;
  readonly madeMs: number;
}

export class PushPoster {
  readonly #contact: string;
  readonly #hosts: ReadonlySet<string>;
  readonly #clock: Clock;
  readonly #fetch: typeof fetch;
  readonly #tokens = new BoundedCache<Token>(TOKENS_MAX);

  /** Throws like `checkPushOptions`. */
  constructor(options: PushPosterOptions) {
    checkPushOptions(options);
    const { contact, hosts = [], clock } = options;
    this.#contact = contact;
    this.#hosts = new Set(hosts.map((host) => defined(normalHost(host), "the hosts were checked")));
    this.#clock = clock;
    this.#fetch = options.fetch ?? fetch;
  }

  /** Takes untrusted input, and opens no connection. */
  checkSubscription(subscription: PushSubscription): "ok" | "service-not-allowed" | "invalid" {
    if (!isWellFormed(subscription)) return "invalid";
    return isAllowedEndpoint(new URL(subscription.endpoint), this.#hosts) ? "ok" : "service-not-allowed";
  }

  /** A failure of the service or the network is an outcome. So is an abort of `signal`, which gives `retry`. */
  async post(subscription: PushSubscription, push: Push, signal?: AbortSignal): Promise<PushOutcome> {
    // The operator may have dropped a host since the subscription was stored.
    const verdict = this.checkSubscription(subscription);
    if (verdict === "invalid") return { kind: "cancelled", cause: "the subscription is invalid" };
    const host = loggedHost(subscription.endpoint);
    if (verdict !== "ok") return { kind: "cancelled", cause: `${host} is not an allowed push service` };
    if (push.expiresMs <= this.#clock.now()) return { kind: "expired", cause: "the notice has expired" };

    return this.#send(subscription.endpoint, await this.#request(subscription, push), signal);
  }

  /** There is no `Topic` header, because Apple refuses topics that RFC 8030 allows. */
  async #request(subscription: PushSubscription, push: Push): Promise<RequestInit> {
    // Microsoft refuses a time to live of 0.
    const ttlMs = Math.min(Math.max(push.expiresMs - this.#clock.now(), 1), TTL_MS_MAX);
    return {
      method: "POST",
      redirect: "manual",
      headers: {
        authorization: await this.#authorization(subscription),
        "content-encoding": "aes128gcm",
        "content-type": "application/octet-stream",
        ttl: String(Math.ceil(ttlMs / 1_000)),
        // Android holds back less urgent pushes while a phone sleeps.
        urgency: "high",
      },
      body: await encryptNotification(forLibrary(subscription), pushMessage(subscription, push), {
        pad: false,
      }),
    };
  }

  #authorization(subscription: PushSubscription): Promise<string> {
    const publicKey = base64url(subscription.vapidPublicKey);
    const privateKey = base64url(subscription.vapidPrivateKey);
    const makeToken = (): Token => {
      const signed = vapidHeaders(forLibrary(subscription), {
        subject: this.#contact,
        publicKey,
        privateKey,
      });
      return { header: signed.then(({ headers }) => headers.authorization), madeMs: this.#clock.now() };
    };
    // Only a subscription with the matching private key gets here, so the public key names the pair.
    const key = `${new URL(subscription.endpoint).origin} ${publicKey}`;
    const known = this.#tokens.getOrCompute(key, makeToken);
    // A token expires by the wall clock, which may also have been set back.
    if (Math.abs(this.#clock.now() - known.madeMs) < TOKEN_REUSE_MS) return known.header;
    const renewed = makeToken();
    this.#tokens.set(key, renewed);
    return renewed.header;
  }

  async #send(endpoint: string, request: RequestInit, signal: AbortSignal | undefined): Promise<PushOutcome> {
    const host = loggedHost(endpoint);
    const secrets = `${endpoint} ${new Headers(request.headers).get("authorization")}`;
    const clock = this.#clock;
    try {
      // The end of this call aborts the request, which drops the unread rest of the response.
      return await withTimeout({ clock, timeoutMs: POST_TIMEOUT_MS, signal }, async (ended) => {
        const response = await this.#fetch(endpoint, { ...request, signal: ended });
        return await outcomeOf(response, { host, secrets, nowMs: clock.now() });
      });
    } catch (error) {
      const cause = signal?.aborted ? "the push was cancelled" : failureText(error, host);
      return { kind: "retry", cause };
    }
  }
}

/** The error's message is not quoted, because it may have the endpoint in it. */
function failureText(error: unknown, host: string): string {
  const { name, cause } = error as { name?: string; cause?: { code?: unknown } };
  if (name === "AbortError") return `${host} did not answer in time`;
  return typeof cause?.code === "string"
    ? `cannot reach ${host}: error ${cause.code}`
    : `cannot reach ${host}`;
}

function forLibrary({ endpoint, p256dh, auth }: PushSubscription): Parameters<typeof vapidHeaders>[0] {
  return { endpoint, expirationTime: null, keys: { p256dh: base64url(p256dh), auth: base64url(auth) } };
}

function base64url(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("base64url");
}
