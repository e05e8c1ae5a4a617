/** Shows each push of a keeper as a notification, and opens its link at a click (notices.md). */
import { endPush, pushOwners, SavedPush, withDeadline, withPushLock } from "@lattice/browser/internal/push";
import { PUSH_READ_MS } from "../push/limits.ts";
import { notificationOf, urlInApp, type Saved, type Shown } from "./notification-of.ts";
import { openLink } from "./open-link.ts";
import { pushMessageOf } from "./push-message.ts";
import type { PushEvent, WorkerScope } from "./worker-scope.ts";

/** The `data` of our notifications. An app's handlers recognize them by the field `lattice`. */
interface NoticeData {
  readonly lattice?: Pick<Shown, "url" | "id">;
}

export function handleNotices(self: WorkerScope, { hasAppHandlers }: { hasAppHandlers: boolean }): void {
  const { registration, clients } = self;
  const { scope } = registration;

  // Pushes take turns. So they show in order, and Chromium forgets no notification by listing it while it appears.
  let lastTurn: Promise<unknown> = Promise.resolve();
  let isPassingOn = false;
  self.addEventListener("push", (event) => {
    if (isPassingOn) return;
    // A keeper can push any text and link, which a usual handler would show. Only the database says whose push this is.
    event.stopImmediatePropagation();
    const handle = (): Promise<void> => onPush(event);
    lastTurn = lastTurn.then(handle, handle);
    event.waitUntil(lastTurn);
  });
  self.addEventListener("notificationclick", (event) => {
    const link = (event.notification.data as NoticeData | null)?.lattice?.url;
    if (link === undefined) return;
    event.notification.close();
    event.waitUntil(openLink(clients, { url: urlInApp(link, scope), scope }));
  });

  async function onPush(event: PushEvent): Promise<void> {
    const message = pushMessageOf(event);
    const handle = async (): Promise<void> => {
      const { saved, endpoint, isOfApp } = await withDeadline(readState(registration), PUSH_READ_MS);
      if (hasAppHandlers && isOfApp && message.parcel === undefined) return passOn(event);
      // The next push tries again.
      if (saved === undefined) await endPush(scope, registration, endpoint).catch(() => undefined);
      await show(notificationOf(message, saved, scope), event);
    };
    // With the lock, the cleanup of a sign-out comes either before the seed is read, or after the notice is shown.
    await withPushLock(handle, { signal: AbortSignal.timeout(PUSH_READ_MS) }).catch(() =>
      // A database that fails or hangs says nothing about a sign-out, so the subscription stays.
      show(notificationOf(message, undefined, scope), event),
    );
  }

  /** The app's handlers get a copy, because an event that a script dispatches cannot extend the worker's life. */
  function passOn(event: PushEvent): void {
    const { data, notification } = event;
    const waitUntil = (work: Promise<unknown>): void => event.waitUntil(work);
    isPassingOn = true;
    self.dispatchEvent(Object.assign(new Event("push"), { data, notification, waitUntil }));
    isPassingOn = false;
  }

  async function show({ title, tag, url, id, ...shown }: Shown, event: PushEvent): Promise<void> {
    const options = { ...shown, tag, data: { lattice: { url, id } } satisfies NoticeData };
    // Without the list, a repeat only alerts again.
    const earlier = await registration.getNotifications({ tag }).catch(() => []);
    if (event.notification) {
      // WebKit does not replace a notification by its tag, and shows the new one only after this event.
      for (const replaced of earlier) replaced.close();
      // It replaces the keeper's notification only by one with `navigate`.
      const replacement = { ...options, navigate: url };
      // It may never settle this promise. If the call fails, it shows the keeper's notification.
      return void registration.showNotification(title, replacement).catch(() => undefined);
    }
    const isRepeat = earlier.some(({ data }) => (data as NoticeData | null)?.lattice?.id === id);
    const alerting = { ...options, renotify: !isRepeat };
    await registration.showNotification(title, alerting);
    if (earlier.length === 0) return;
    // Safari does not replace a notification by its tag. The list has the oldest first.
    for (const replaced of (await registration.getNotifications({ tag })).slice(0, -1)) replaced.close();
  }
}

interface State {
  readonly saved: Saved;
  /** That of the worker's subscription, if it has one. */
  readonly endpoint: string | undefined;
  /** Whether the app has made that subscription itself. */
  readonly isOfApp: boolean;
}

async function readState({ scope, pushManager }: WorkerScope["registration"]): Promise<State> {
  const owner = (await pushOwners()).get(scope);
  const endpoint = (await pushManager.getSubscription())?.endpoint;
  const saved = owner && (await new SavedPush(owner.database, scope).read());
  return { saved, endpoint, isOfApp: endpoint !== undefined && endpoint !== owner?.endpoint };
}
