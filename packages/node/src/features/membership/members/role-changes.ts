/**
 * The calls with which a user changes who may do what in a root store and its children (weaver.md §7, people.md §5).
 * Service.
 *
 * Taking a role away *cuts* the writes of its holder that this node has not seen. So each call first syncs, and fetches
 * what only the leaving devices hold. It also chooses the *actor*, which signs the ops: this node, or the recovery key
 * that a phrase opens. `RoleWriter` then writes them.
 */
import {
  advice,
  coded,
  equalBytes,
  LatticeError,
  reason,
  reasonOf,
  withOutcome,
  type Hash,
  type PubKey,
  type Reason,
} from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { hasCircles, usedCirclesOf } from "@lattice/keyring";
import { Role } from "@lattice/systemstore";
import type { Features } from "../../../feature.ts";
import { Rescue, type Rescued, type RescueOptions } from "../../copies/custody/rescue.ts";
import { risksText } from "../../copies/custody/risk.ts";
import { ownActor, type Actor } from "../people/actor.ts";
import { presentKeys } from "../people/grants.ts";
import { withdrawInvite } from "../people/closings.ts";
import { assertNoEviction } from "./preview/cut-warnings.ts";
import { assertNoneStranded, strandedAmong, strandedCircles } from "./preview/stranded-circles.ts";
import { notAMember } from "./departures.ts";
import { handOver } from "./hand-over.ts";
import { keepWrites, type KeepRequest, type Kept } from "./keep-writes.ts";
import { includesBytes } from "./key-checks.ts";
import { assertNotLastOwner } from "./last-owner.ts";
import { assertKeepsNewerPhrase } from "./newer-phrase.ts";
import { readmit } from "./readmit.ts";
import { deviceAndOffspring, devicesThatStay } from "./revocation-targets.ts";
import { Revoker } from "./revoker.ts";
import { devicesAmong, roleOfPerson, stepDownAs, type RoleOutcome, type RoleRequest } from "./role-steps.ts";
import { givenActor, RoleWriter, type RoleWriterOptions } from "./role-writer.ts";
import { syncBeforeCut } from "./sync-before-cut.ts";
import { uninvite, type UninviteRequest } from "./uninvite.ts";

export type RoleChangesOptions = RoleWriterOptions &
  RescueOptions & {
    readonly features: Features;
    readonly departures: { isOutside(root: Store): boolean };
  };

const SYNC_FIRST = "sync with another member first";
const SYNC_OR_FORCE = reason`${SYNC_FIRST}, or ${advice("force", "force it")}`;

export class RoleChanges {
  readonly #options: RoleChangesOptions;
  readonly #revoker: Revoker;
  readonly #writer: RoleWriter;
  readonly #rescue: Rescue;

  constructor(options: RoleChangesOptions) {
    this.#options = options;
    this.#revoker = new Revoker(options);
    this.#writer = new RoleWriter(options, this.#revoker);
    this.#rescue = new Rescue(options);
  }

  /** Changes the role in the root of `store`. Resolves when that is on disk. */
  async change(store: Store, request: RoleRequest): Promise<RoleOutcome> {
    const root = this.#options.catalog.openRootOf(store);
    const actor = this.#actorOf(root, request.phrase);
    const { member, role, sinceMs } = request;
    // A removal cuts writes even if the person has no role left. `Role.READER` is the minimum, so that such a removal
    // gets a sync too.
    const takesRole = role < Math.max(Role.READER, roleOfPerson(root, member)) || sinceMs !== undefined;
    // If this node is its person's only key, it just steps down, which cuts nothing.
    const mayCut = takesRole && root.system.keysOf(member).some((key) => !equalBytes(key, root.author));
    const isSynced = !mayCut || (await this.#sync(root, request));
    const cutsBlindly = mayCut && !isSynced && request.force !== true && request.isDryRun !== true;
    if (cutsBlindly && this.#isRestored(root, [])) throw restoredCopy(SYNC_FIRST);
    return await this.#writer.write(root, { ...request, actor, isSynced });
  }

  /**
   * Removes a person or a device. A removed device gets no more sessions, so this first fetches the child stores and
   * files that only it holds, and throws if it cannot. It also throws if only it can open some rows of a circle.
   * `force` skips both. Without a time, the devices that a removed one has added stay.
   */
  async remove(
    store: Store,
    {
      force,
      signal,
      ...rest
    }: Omit<RoleRequest, "role" | "signal"> & { readonly force: boolean; readonly signal: AbortSignal },
  ): Promise<RoleOutcome> {
    const { catalog, features, account } = this.#options;
    const root = catalog.openRootOf(store);
    const actor = this.#actorOf(root, rest.phrase);
    const isSynced = await this.#sync(root, this.#withStayingDevices(root, { ...rest, force, signal }));
    const request = { ...rest, signal, role: Role.UNSPECIFIED, actor, force, isSynced };
    // Each sync and each fetch may bring further devices, so those that stay are found just before a write.
    const write = (more: { readonly isDryRun?: true } = {}): Promise<RoleOutcome> =>
      this.#writer.write(root, this.#withStayingDevices(root, { ...request, ...more }));
    // An encrypted store uses the phrase to open locked writes, which the removal would otherwise cut.
    if (rest.phrase !== undefined)
      await features.emit("onPhraseUsed", root, account.seniorPhrase(root, rest.phrase));

    // A dry run refuses an impossible removal before anything is fetched, and names the devices that go.
    let outcome = await write({ isDryRun: true });
    const members = outcome.devices;
    if (request.isDryRun === true) {
      const atRisk = members.length > 0 ? await this.#rescue.plan(root, { members, signal }) : [];
      return { ...outcome, atRisk };
    }
    assertKeepsNewerPhrase(outcome.warnings ?? []);
    const stranded = force ? [] : strandedAmong(outcome.warnings ?? []);
    const remove = async (): Promise<RoleOutcome> => {
      assertNoneStranded(stranded);
      return await write();
    };
    // Only devices hold data, so there is nothing to fetch if none goes.
    if (force || members.length === 0) return await remove();

    if (this.#isRestored(root, members)) throw restoredCopy(SYNC_OR_FORCE);

    // The rescue calls back only if nothing is left at risk. So a user who then forces the loss of a circle loses no file.
    const rescued = await this.#rescue.run(root, { members, signal }, async () => {
      outcome = await remove();
    });
    assertNoRisk(rescued, this.#namesOf(root, members), stranded);
    return { ...outcome, atRisk: rescued.fetched };
  }

  /**
   * Closes an invite that is a key at once, as if this node had just synced, so only the uses that it has seen count.
   * Only tests call this; users get `uninvite`, which syncs first.
   */
  withdrawInvite(root: Store, key: PubKey): Promise<void> {
    return withdrawInvite(root, key, { random: this.#options.random, isSynced: true });
  }

  /** Ends any invite that the root lists, and resolves with warnings. */
  uninvite(root: Store, secretHash: Hash, request: UninviteRequest = {}): Promise<Reason[]> {
    return uninvite(root, { ...request, secretHash }, this.#options);
  }

  /** Lets writes count again that a revocation has cut only because the revoker had not seen them. */
  async keep(store: Store, request: KeepRequest, signal: AbortSignal): Promise<Kept> {
    const root = this.#options.catalog.openRootOf(store);
    // The writes may have reached only a keeper so far, as when this node has just started.
    await syncBeforeCut(root, { signal }, this.#options);
    return await keepWrites(root, request, this.#options);
  }

  /** Gives a former member a role again, by default its last one. */
  async readmit(store: Store, member: PubKey, role: Role | undefined): Promise<RoleOutcome> {
    return await readmit(this.#options.catalog.openRootOf(store), member, { ...this.#options, role });
  }

  /** Makes another person the only owner. */
  async handOver(
    store: Store,
    request: Pick<RoleRequest, "member" | "phrase" | "isDryRun" | "signal">,
  ): Promise<RoleOutcome> {
    const root = this.#options.catalog.openRootOf(store);
    const isSynced = await this.#sync(root, request);
    const actor = this.#actorOf(root, request.phrase);
    const cutsBlindly = !isSynced && request.isDryRun !== true;
    if (cutsBlindly && this.#isRestored(root, [])) throw restoredCopy(SYNC_FIRST);
    return await handOver(
      root,
      { ...request, isSynced, actor },
      { ...this.#options, revoker: this.#revoker },
    );
  }

  /** Like `assertCirclesOutlastDevice`, before this device leaves. `Departures` has the refusals that come first. */
  async assertMayLeave(root: Store, signal: AbortSignal): Promise<void> {
    if (!hasCircles(root) || root.roster.isLastOwner(root.author)) return;
    // A repeated call only hurries the departure that is under way.
    const isLeaving = this.#options.catalog.entryOf(root)?.row.leaving !== undefined;
    if (!isLeaving) await this.assertCirclesOutlastDevice(root, signal);
  }

  /** Throws if this device is the last that can open some rows of a circle, although it has passed its keys on. */
  async assertCirclesOutlastDevice(root: Store, signal: AbortSignal): Promise<void> {
    await this.#sync(root, { member: root.author, signal });
    assertNoneStranded(await this.#strandedWithout(root, [root.author]));
  }

  /** Passes this device's keys of circles on, and returns what the team would still lose with these keys of its person. */
  async #strandedWithout(root: Store, keys: readonly PubKey[]): Promise<Reason[]> {
    const { copyGuard, departures, receipts } = this.#options;
    if (!hasCircles(root) || departures.isOutside(root)) return [];
    await copyGuard.passCircleKeysOn(root);
    return strandedCircles(root, { keys, isDryRun: true, receipts });
  }

  /**
   * Takes the first step when a whole person leaves: it removes all its keys except this node, which then leaves like
   * any device. With `isPartial`, the keys that the actor does not outrank stay, and are not an error. A dry run
   * still fetches what only those devices hold. Resolves with whether there are keys to remove.
   */
  async removeOwnKeys(
    store: Store,
    request: Pick<RoleRequest, "phrase" | "isDryRun"> & {
      force: boolean;
      signal: AbortSignal;
      isPartial?: boolean;
    },
  ): Promise<boolean> {
    const root = this.#options.catalog.openRootOf(store);
    const { system, roster, author } = root;
    if (presentKeys(system, author).every((key) => equalBytes(key, author))) {
      if (!request.force) await this.assertMayLeave(root, request.signal);
      return false;
    }

    const actor = this.#actorOf(root, request.phrase);
    const isSynced = await this.#sync(root, { ...request, member: author });
    // The sync may have shown that this node is out. Its ops would then count only in its own copy.
    if (this.#options.departures.isOutside(root)) throw notAMember();
    assertNotLastOwner(root, { isPerson: true });
    // Only the phrase may have some keys of a circle, and a person who has left passes none on.
    if (request.phrase !== undefined && hasCircles(root))
      await this.#options.features.emit("onPhraseUsed", root, request.phrase);

    // This node leaves afterwards, and a recovery key that acts steps down below.
    const isSkipped = (key: PubKey): boolean =>
      includesBytes([author, actor.key], key) ||
      (request.isPartial === true && !roster.mayRevoke(actor.key, key));
    const targets = presentKeys(system, author).filter((key) => !isSkipped(key));
    const isByRecoveryKey = !equalBytes(actor.key, author);
    const stranded = request.force ? [] : await this.#strandedWithout(root, [author, actor.key, ...targets]);
    if (targets.length === 0 && !isByRecoveryKey) {
      assertNoneStranded(stranded);
      return false;
    }

    const revocation = { ...request, actor, targets, role: Role.UNSPECIFIED, isSynced };
    const remove = async (): Promise<void> => {
      assertNoneStranded(stranded);
      if (request.isDryRun === true) return;
      if (targets.length > 0) await this.#revoker.revoke(root, revocation);
      // A recovery key cannot revoke itself, so it steps down, once it no longer needs its rank.
      if (isByRecoveryKey)
        await stepDownAs(root, actor, { role: Role.UNSPECIFIED, random: this.#options.random });
    };

    // A dry run refuses an impossible removal before anything is fetched.
    if (targets.length > 0) {
      const preview = await this.#revoker.revoke(root, { ...revocation, isDryRun: true });
      if (!request.force) assertNoEviction([preview]);
    }
    const members = devicesAmong(root, targets);
    if (request.force || members.length === 0) {
      await remove();
      return true;
    }
    if (this.#isRestored(root, members)) throw restoredCopy(SYNC_OR_FORCE);
    const rescued = await this.#rescue.run(root, { ...request, members }, remove);
    assertNoRisk(rescued, this.#namesOf(root, members), stranded);
    return true;
  }

  /**
   * Whether this copy comes from a backup and lacks later writes, which a cut would take. A sync is the remedy, so this
   * is false if the store has no other peers than the `leaving` ones. A store without people runs the same risk, but is
   * not checked.
   */
  #isRestored(root: Store, leaving: readonly PubKey[]): boolean {
    const mayBeOutdated = root.system.hasPeople() && root.gate.find("restored") !== undefined;
    return mayBeOutdated && this.#options.membership.peersOf(root).length > leaving.length;
  }

  #withStayingDevices<Request extends Omit<RoleRequest, "role">>(root: Store, request: Request): Request {
    if (request.device === undefined) return request;
    const staying = devicesThatStay(root.system, request, this.#options.account.newerPhrases(root));
    return { ...request, device: { keep: [...request.device.keep, ...staying] } };
  }

  /** A phrase that came after this device ranks below it. The device then signs, because it can do more. */
  #actorOf(root: Store, phrase: string | undefined): Actor {
    const given = givenActor(root, phrase, this.#options);
    return root.roster.mayRevoke(root.author, given.key) ? ownActor(root) : given;
  }

  /** Resolves with whether the sync has succeeded. With `force`, the targets may be stolen, so they are not asked. */
  async #sync(root: Store, { member, device, force, signal }: Omit<RoleRequest, "role">): Promise<boolean> {
    const targets = device
      ? deviceAndOffspring(root.system, member, [root.author, ...device.keep])
      : presentKeys(root.system, member);
    const isSynced = await syncBeforeCut(
      root,
      { distrusted: force === true ? targets : undefined, signal },
      this.#options,
    );
    // Only a warning needs the circles, so a thief's removal goes ahead if their code cannot be loaded.
    await Promise.allSettled([usedCirclesOf(root)]);
    return isSynced;
  }

  #namesOf(root: Store, members: readonly PubKey[]): string {
    return members.map((member) => this.#options.membership.labelOf(root, member)).join(" and ");
  }
}

/** `force` would also accept the `stranded` circles, so the refusal names them too. */
function assertNoRisk({ risks }: Rescued, names: string, stranded: readonly Reason[]): void {
  const also = stranded.reduce<Reason>((text, each) => reason`${text}; also, ${each}`, "");
  if (risks.length > 0)
    throw new LatticeError(
      "failed-precondition",
      coded(
        "only-there",
        { member: names },
        reason`only ${names} may hold ${risksText(risks)}, which this node cannot fetch: ${advice("retry", "try again")} when a holder is online, this disk has room and this node knows the store types, or ${advice("force", "force it")}${also}`,
      ),
    );
}

function restoredCopy(remedy: Reason): LatticeError {
  const text = reason`this copy comes from a backup, so this change would cut all writes since then: ${remedy}`;
  return new LatticeError("failed-precondition", text);
}

/** The error for a node that fails to leave after `removeOwnKeys`, as when the other owner has left meanwhile. */
export function stayedWithoutOwnKeys(cause: unknown): LatticeError {
  const text = reason`your other keys are out, such as a recovery phrase, but this device is not: ${reasonOf(cause)}`;
  return withOutcome(cause, "written", text);
}
