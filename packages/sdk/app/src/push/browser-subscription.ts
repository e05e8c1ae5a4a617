/** The browser's one push subscription for a service worker. */
import { registrationOf, withDeadline } from "@lattice/browser/internal/push";
import { LatticeError, toHex } from "@lattice/model";
import { SUBSCRIBE_MS } from "./limits.ts";
import { fromBase64Url } from "./from-base64-url.ts";
import type { Subscriber, Subscription } from "./push-sync.ts";

/** A new subscription is returned only after `noteEndpoint` has resolved. */
export function browserSubscriber(
  scope: string,
  noteEndpoint: (endpoint: string) => Promise<void>,
): Subscriber {
  return {
    isAllowed: () => Notification.permission === "granted",
    async current() {
      const subscription = await (await registrationOf(scope))?.pushManager.getSubscription();
      return subscription ? plain(subscription) : undefined;
    },
    async subscribe() {
      const subscription = await withDeadline(subscribe(scope), SUBSCRIBE_MS).catch((cause: unknown) => {
        const text = `the browser cannot subscribe to push (${(cause as Error).message}): check its settings for push`;
        throw new LatticeError("unavailable", text, { cause });
      });
      await noteEndpoint(subscription.endpoint);
      return subscription;
    },
  };
}

/** The device makes the VAPID pair, because teams with different keepers share the subscription. */
async function subscribe(scope: string): ReturnType<Subscriber["subscribe"]> {
  const { subtle } = crypto;
  const pair = await subtle.generateKey({ name: "ECDSA", namedCurve: "P-256" }, true, ["sign"]);
  const publicKey = new Uint8Array(await subtle.exportKey("raw", pair.publicKey));
  const { d: privateKey } = await subtle.exportKey("jwk", pair.privateKey);
  const { pushManager } = await currentRegistration(scope);
  const subscription = await pushManager.subscribe({
    userVisibleOnly: true,
    applicationServerKey: publicKey,
  });
  return {
    ...plain(subscription),
    vapidPublicKey: toHex(publicKey),
    vapidPrivateKey: toHex(fromBase64Url(privateKey!)),
  };
}

/**
 * Resolves when the host's present worker is active. `serviceWorker.ready` could give that of an outer app, or of an
 * older build that shows no notices, and never settles after a failed installation.
 */
async function currentRegistration(scope: string): Promise<ServiceWorkerRegistration> {
  const registration = await navigator.serviceWorker.register(new URL("service-worker.js", scope));
  await registration.update();
  const worker = registration.installing ?? registration.waiting ?? registration.active;
  while (worker?.state !== "activated") {
    if (worker === null || worker.state === "redundant")
      throw new Error("the service worker has failed to install");
    await new Promise((resolve) => worker.addEventListener("statechange", resolve, { once: true }));
  }
  return registration;
}

function plain(subscription: PushSubscription): Subscription {
  const keyOf = (name: PushEncryptionKeyName): string => toHex(new Uint8Array(subscription.getKey(name)!));
  return {
    endpoint: subscription.endpoint,
    p256dh: keyOf("p256dh"),
    auth: keyOf("auth"),
    unsubscribe: () => subscription.unsubscribe(),
  };
}
