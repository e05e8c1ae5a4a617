/** Implements `team.push` for one open team. The work for the whole device is in `DevicePush`. */
import type { Device } from "@lattice/handle";
import { LatticeError, utf8 } from "@lattice/model";
import type { Snapshot } from "@lattice/store/live";
import { shareOf } from "../account/device-calls.ts";
import { FALLBACK_BYTES_MAX } from "./limits.ts";
import type { TeamParts } from "../team-parts.ts";
import { DevicePush } from "./device-push.ts";
import { followLink, type LinkMessage } from "./follow-link.ts";
import { unavailableError } from "./push-errors.ts";
import { refusalIn } from "./push-sync.ts";
import type { EnablePushOptions, PushReason, PushStatus } from "./push-types.ts";
import { workerScript } from "./worker-script.ts";

type Publish = (change: Partial<Snapshot<PushStatus>>) => void;

/** The teams that are open in this page, each with the service of its device. */
const openTeams = new Map<TeamParts, { readonly identity: string; readonly service: DevicePush }>();

export class PagePush {
  readonly #parts: TeamParts;
  readonly #publish: Publish;
  /** The reason instead, if this page cannot have push. */
  readonly #starting: Promise<DevicePush | PushReason>;
  /** Why no keeper offers push. It counts while the team is not enabled. */
  #refusal: PushReason | undefined;
  #isFollowed = false;
  #published: PushStatus | undefined;

  constructor(parts: TeamParts, device: Device, publish: Publish) {
    this.#parts = parts;
    this.#publish = publish;
    this.#starting = start(parts, device);
    this.#starting.catch((error: unknown) => this.#fail(error));
    parts.closed.addEventListener("abort", () => this.#fail(parts.closed.reason));
  }

  /** `asking` is the request for the permission, if the caller has made it. */
  async enable(options: EnablePushOptions, asking?: Promise<NotificationPermission>): Promise<void> {
    checkFallback(options);
    const { store, closed } = this.#parts;
    closed.throwIfAborted();
    // Nothing is awaited before this, so the click still counts. The user is not asked if push is known to be unavailable.
    const isInVain = workerScript() === null || (this.#refusal !== undefined && !this.#isEnabled);
    const answer = asking ?? (isInVain ? undefined : Notification.requestPermission());
    const service = await this.#starting;
    if (typeof service === "string") throw unavailableError(service);

    try {
      if (answer !== undefined && (await answer) !== "granted") throw unavailableError("denied");
      // The dial would only delay an offline page.
      if (navigator.onLine) await this.#askForOffer();
      if (this.#refusal !== undefined) throw unavailableError(this.#refusal);
      if ((await (answer ?? Notification.requestPermission())) !== "granted")
        throw unavailableError("denied");
      await service.enable(store.id, { fallback: options.fallback, members: await store.members() });
      await this.#undoIfRefused(service);
    } finally {
      this.#update(service);
    }
  }

  /** The user is told that `enable` has failed, so a refused team must not stay enabled. */
  async #undoIfRefused(service: DevicePush): Promise<void> {
    const { id } = this.#parts.store;
    const refusal = service.record?.teams[id]?.refusal;
    if (refusal === undefined) return;
    this.#refusal = refusal;
    await service.forget(id);
    await service.renew();
    throw unavailableError(refusal);
  }

  async disable(): Promise<void> {
    const { store, closed } = this.#parts;
    closed.throwIfAborted();
    const service = await this.#starting;
    if (typeof service === "string") return;
    await service.disable(store.id, store);
  }

  /** Keeps the status current from now on, until the team closes. */
  followStatus(): void {
    if (this.#isFollowed) return;
    this.#isFollowed = true;
    this.#follow().catch((error: unknown) => this.#fail(error));
  }

  async #follow(): Promise<void> {
    const { status, closed } = this.#parts;
    closed.throwIfAborted();
    const service = await this.#starting;
    if (typeof service === "string") return this.#show(unavailable(service));

    let wasOnline: boolean | undefined;
    const askIfReconnected = async (): Promise<void> => {
      const { isOnline } = status.read().value;
      if (isOnline === wasOnline) return;
      wasOnline = isOnline;
      if (!this.#isEnabled) await this.#askQuietly();
      this.#update(service);
    };
    await service.refresh();
    await askIfReconnected();
    const stops = [
      service.listeners.add(() => this.#update(service)),
      status.watch(() => void askIfReconnected()),
    ];
    closed.addEventListener("abort", () => stops.forEach((stop) => stop()));
    await askIfReconnected();
    this.#update(service);
  }

  get #isEnabled(): boolean {
    return openTeams.get(this.#parts)?.service.record?.teams[this.#parts.store.id] !== undefined;
  }

  /** Never rejects, and does not wait for a keeper that is offline. */
  async #askQuietly(): Promise<void> {
    try {
      const keepers = await this.#parts.store.keepers();
      if (keepers.length === 0 || keepers.some(({ isOnline }) => isOnline)) await this.#askForOffer();
    } catch {
      // `enable` reports the error.
    }
  }

  async #askForOffer(): Promise<void> {
    const { state } = await this.#parts.store.operations.setPush({ dryRun: true });
    this.#refusal = refusalIn([state]);
  }

  #update({ record }: DevicePush): void {
    const team = record?.teams[this.#parts.store.id];
    const { permission } = Notification;
    const reason = permission === "denied" ? "denied" : team ? team.refusal : this.#refusal;
    if (reason !== undefined) return this.#show({ ...unavailable(reason), ...(team && { isEnabled: true }) });
    // If the user has reset the permission, `enable` must ask again.
    if (team === undefined || permission !== "granted") return this.#show({ state: "off", droppedCount: 0 });
    this.#show({ state: team.keeper ? "on" : "pending", droppedCount: team.droppedCount ?? 0 });
  }

  #show(value: PushStatus): void {
    if (this.#parts.closed.aborted || JSON.stringify(value) === JSON.stringify(this.#published)) return;
    this.#published = value;
    this.#publish({ value, isReady: true, error: undefined });
  }

  #fail(error: unknown): void {
    this.#published = undefined;
    this.#publish({ error: LatticeError.from(error) });
  }
}

async function start(parts: TeamParts, device: Device): Promise<DevicePush | PushReason> {
  if (!("PushManager" in globalThis && "document" in globalThis))
    return needsInstall() ? "needs-install" : "unsupported";
  const script = workerScript();
  if (script === null) return "no-worker";
  // A team that shows its preview must not start the node early.
  await parts.opened;
  const database = await databaseOf(device);
  if (database === undefined) return "unsupported";
  parts.closed.throwIfAborted();

  // After a sign-out in another tab, the service of the former identity can no longer reach a node.
  const identity = parts.people.me().key;
  const service =
    [...openTeams.values()].find((each) => each.identity === identity)?.service ??
    new DevicePush({ device, database, scope: new URL(".", script.src).href });
  openTeams.set(parts, { identity, service });
  navigator.serviceWorker.addEventListener("message", onWorkerMessage);
  const stop = async (): Promise<void> => {
    openTeams.delete(parts);
    // The next visit finds a team that was left, too.
    await service.forgetIfOut(parts.store.id).catch(() => undefined);
    if (![...openTeams.values()].some((each) => each.service === service)) await service.close();
  };
  parts.closingSteps.add(stop);
  return service;
}

function onWorkerMessage({ data, ports: [port] }: MessageEvent<LinkMessage | null>): void {
  if (data?.latticeLink === undefined || openTeams.size === 0) return;
  port?.postMessage(undefined);
  followLink(
    data.latticeLink,
    Array.from(openTeams.keys(), ({ store }) => store.id),
  );
}

/** Undefined for a device that is not this browser's, such as one in memory. */
async function databaseOf(device: Device): Promise<string | undefined> {
  const share = shareOf(device);
  await share.close();
  return (share as { readonly database?: string }).database;
}

/** Only Apple's touch devices have both fields. Their browsers lack push outside the home screen. */
function needsInstall(): boolean {
  const { standalone, maxTouchPoints = 0 } = (globalThis.navigator ?? {}) as Partial<Navigator> & {
    readonly standalone?: boolean;
  };
  return standalone === false && maxTouchPoints > 0 && isSecureContext;
}

function unavailable(reason: PushReason): PushStatus {
  return { state: "unavailable", reason, droppedCount: 0 };
}

function checkFallback(options: EnablePushOptions): void {
  const { fallback } = options;
  if (fallback.trim() !== "" && utf8(fallback).length <= FALLBACK_BYTES_MAX) return;
  const text = `push.enable needs a fallback of 1 to ${FALLBACK_BYTES_MAX} bytes, such as "News in your club"`;
  throw new LatticeError("invalid-argument", text);
}
