/** Ann and Ben in a team on a keeper. Ben has a subscription at the stand-in for a push service. */
import { createECDH } from "node:crypto";
import { onTestFinished } from "vitest";
import { IN_PROCESS, startNode } from "../harness/daemons/index.ts";
import { startPushService, type PushService } from "../harness/push-service.ts";

export async function startService(): Promise<PushService> {
  const service = await startPushService();
  onTestFinished(() => service.close());
  return service;
}

export function pushFlags({ host }: PushService): string[] {
  return ["--push-contact", "mailto:ops@example.com", "--push-host", host];
}

export async function pushingTeam(token: string, service: PushService) {
  const [ann, ben] = await Promise.all([startNode(IN_PROCESS), startNode(IN_PROCESS)]);
  await ben.answer("node", "set-name", "ben");
  await ann.answer("store", "create", "team", "--root", "--encrypt");
  await ann.answer("keeper", "add", token);
  await ann.admit(ben);
  await ann.answer("store", "create", "tables", "--type", "core:rows", "--parent", "team");

  const vapid = createECDH("prime256v1");
  const vapidPrivateKey = Buffer.alloc(32, 7);
  vapid.setPrivateKey(vapidPrivateKey);
  const { endpoint, keys } = service.subscribe(vapid.getPublicKey());
  const subscribeBen = async (): Promise<string> => {
    await using client = await ben.connect();
    const { state } = await client.store.setPush({
      store: "team",
      endpoint,
      p256Dh: Buffer.from(keys.p256dh, "base64url"),
      auth: Buffer.from(keys.auth, "base64url"),
      vapidPublicKey: vapid.getPublicKey(),
      vapidPrivateKey,
      fallback: "News",
      appUrl: "https://app.example.com/",
    });
    return state;
  };
  const notifyBen = async (): Promise<void> => {
    await using client = await ann.connect();
    await client.store.notify({ store: "tables", to: ["ben"], title: "Training moved" });
    await ann.answer("store", "wait", "keeper", "--store", "tables");
  };
  return { ann, ben, endpoint, subscribeBen, notifyBen };
}
