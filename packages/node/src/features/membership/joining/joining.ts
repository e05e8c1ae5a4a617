/**
 * Joins a store, on the side of the joining node (weaver.md §7). `Node.join` and accounts call it with an invite, with
 * a link that leads a member back to its store, or with a link and a recovery phrase. The last is a *recovery*: it
 * makes this node a new device of the phrase's user. The *contact* is the member or keeper that accepts this node.
 *
 *   asking → accepted → syncing → synced → (returning) → arriving → done
 *      └---→ alone ------------------------------------------┘
 *
 * Each state has one function, which returns the next state or throws. No state is saved: the store begins with its
 * first write alone, the *genesis*, and an ordinary session brings the rest. So a join that broke off can be repeated.
 */
import type { Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import {
  advice,
  assert,
  coded,
  codeIn,
  equalBytes,
  FUTURE_MS_MAX,
  LatticeError,
  reason,
  reasonOf,
  sha256,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { waitAtMost } from "@lattice/model/internal/waiting";
import { faultReason } from "@lattice/sync";
import type { InviteToken, StoreLink } from "@lattice/systemstore";
import { seekAcceptance, type Acceptance, type Asker } from "./acceptance.ts";
import { reconcilePerson } from "./reconcile-person.ts";
import { LACKS_HEADS } from "./credentials.ts";
import type { Retirements } from "../retirements/retirements.ts";
import type { Departures } from "../members/departures.ts";
import type { People } from "../people/people.ts";
import { whyInviteAdmitsNobody } from "../admitting/invite-uses.ts";
import { asRecovery, isInvite, methodOf, readToken, type JoinChoices } from "./join-method.ts";
import { openCopy, unfinished, type Copy } from "./open-copy.ts";
import { hasHeads, recoverAlone, type FailedRecovery } from "./recover-alone.ts";
import { isKeeperMissingData, isFormerMemberRefusal } from "../admitting/refusals.ts";
import { FIRST_SYNC_PROGRESS_MS } from "../../../limits.ts";
import type { Membership } from "../../../stores/membership.ts";
import { syncWithPeer } from "../../../sessions/peer-sync.ts";
import type { Reach } from "../../../reach/reach.ts";
import type { Rebuilds } from "../../history/recovery/rebuilds.ts";
import type { Returns } from "../../history/recovery/returns.ts";
import { clockText } from "../../../stores/clocks/clock-check.ts";
import type { RootClocks } from "../../../stores/clocks/root-clocks.ts";
import { isOnlyImported, type Entry } from "../../../stores/store-catalog.ts";
import { typeOfRow } from "../../../stores/inventory.ts";
import { parseOffered, type Stores } from "../../../stores/stores.ts";
import type { Encryption } from "../../secrecy/encryption/encryption.ts";
import type { Newcomer } from "../people/enrolment.ts";
import type { SessionPorts } from "../../../sessions/session-ports.ts";
import { checkName, type NodeName } from "../../../stores/node-name.ts";

export type { JoinChoices };

/** A stage of joining a store, with the number of *intentions*, the signed writes, received so far. */
export interface JoinStep {
  readonly stage: "connecting" | "admitted" | "syncing" | "done";
  readonly entry?: Entry;
  readonly intentionCount: number;
  /** The last step may have warnings, such as after a lost disk. Each is one line. */
  readonly warnings?: readonly Reason[];
}

export interface JoinPorts extends SessionPorts {
  readonly self: PubKey;
  readonly name: NodeName;
  readonly reach: Reach;
  readonly stores: Stores;
  readonly clocks: RootClocks;
  readonly membership: Membership;
  readonly rebuilds: Rebuilds;
  readonly returns: Returns;
  readonly people: People;
  readonly departures: Departures;
  readonly retirements: Retirements;
  readonly encryption: Encryption;
}

/** What the caller has given to a join. */
interface JoinOptions extends JoinPorts, Pick<Asker, "signal" | "sparesInvite"> {
  readonly tokenText: string;
  readonly nodeName: string;
  readonly onLoss: JoinChoices["onLoss"];
}

/** The facts that stay the same during a join. */
type Join = JoinOptions & Asker;

type JoinState =
  | { kind: "asking" }
  /** No member could decide a recovery, but this node has a copy in which it may admit itself. */
  | ({ kind: "alone" } & FailedRecovery)
  /** The contact has admitted this node, or knows it already. */
  | { kind: "accepted"; acceptance: Acceptance }
  | { kind: "syncing"; copy: Copy; contact: PubKey; takeKeys: TakeKeys }
  | { kind: "synced"; copy: Copy; contact: PubKey; takeKeys: TakeKeys }
  /** This node has lost writes of its own, or has damaged stores. A write now would fork its log. */
  | { kind: "returning"; copy: Copy; contact: PubKey }
  /** The node has the store, but not yet the name and the phrase of its person. */
  | { kind: "arriving"; copy: Copy; warnings: Reason[] }
  | { kind: "done"; copy: Copy; warnings: Reason[] };

type In<Kind> = Extract<JoinState, { kind: Kind }>;
/**
 * Takes this node's own keys of an encrypted store, once a sync has brought them. Until then, the node borrows those of
 * its invite. Undefined for a plain store.
 */
type TakeKeys = (() => Promise<void>) | undefined;

/**
 * Yields each stage when it begins. Throws at once if the name is invalid. All else happens while the caller iterates.
 */
export function startJoin(
  tokenText: string,
  { signal, name, sparesInvite, onLoss, ...choices }: JoinChoices,
  ports: JoinPorts,
): AsyncIterable<JoinStep> {
  if (name !== undefined) checkName(name, "node");
  const nodeName = name ?? ports.name.value;
  return joinStore(choices, { ...ports, tokenText, nodeName, sparesInvite, onLoss, signal });
}

async function* joinStore(choices: JoinChoices, options: JoinOptions): AsyncIterable<JoinStep> {
  const token = readToken(options.tokenText, choices, options);
  const join = { ...options, method: methodOf(token, choices), newcomer: newcomerFor(token, options) };
  yield { stage: "connecting", intentionCount: 0 };
  try {
    yield* runJoin(join);
  } catch (error) {
    // If an admin has let this node's person back in, the store takes a new device of theirs only with the phrase. An
    // invite would make them a second person. So the join runs again, as a recovery.
    const phrase = choices.ownPhrase;
    if (phrase === undefined || codeIn(reasonOf(error))?.code !== "phrase-needed") throw error;
    yield* runJoin({ ...join, method: methodOf(token, { ...choices, phrase }) });
  }
}

async function* runJoin(join: Join): AsyncIterable<JoinStep> {
  let state: JoinState = { kind: "asking" };
  // A keeper says in its answer if it may lack writes that it has confirmed, as after a restore from a backup.
  const losses: Reason[] = [];
  while (state.kind !== "done") {
    if (state.kind === "accepted" && state.acceptance.fault)
      losses.push(faultReason(state.acceptance.fault, state.acceptance.contact));
    state = yield* advance(state, join);
  }

  const warnings = [...losses, ...state.warnings];
  // A caller that joins many stores collects these, so that it can show each text once.
  for (const loss of losses) join.onLoss?.(loss);
  yield { stage: "done", ...progressOf(state.copy, join), ...(warnings.length > 0 && { warnings }) };
}

async function* advance(
  state: Exclude<JoinState, In<"done">>,
  join: Join,
): AsyncGenerator<JoinStep, JoinState> {
  if (state.kind === "asking") return await ask(join);
  if (state.kind === "alone") return await enrolInCopy(state, join);
  if (state.kind === "accepted") return await createCopy(state, join);
  if (state.kind === "syncing") return yield* firstSync(state, join);
  if (state.kind === "synced") return await checkAndTakeKeys(state, join);
  if (state.kind === "returning") return await fetchLostWrites(state, join);
  return await arrive(state, join);
}

/**
 * A recovery tries the members before its own copy, because they would not know a node that has admitted itself. It
 * uses the copy only if it gets neither an acceptance nor a final refusal, or if the copy is the backup of a person who
 * is out.
 */
async function ask(join: Join): Promise<In<"accepted" | "alone">> {
  const { method, catalog } = join;
  const found = catalog.byGenesis(method.token.genesisHash);
  // A backup is a copy that came from an export file, and has never had this node as a member.
  const hasBackup = method.kind === "recovery" && found !== undefined && isOnlyImported(found);
  try {
    return { kind: "accepted", acceptance: await seekAcceptance({ ...join, hasBackup }) };
  } catch (error) {
    // Only a phrase can admit this node in its own copy. A join that repeats an invite as a recovery does not try that,
    // because a member has just answered it.
    if (method.kind !== "recovery") throw error;
    const entry = catalog.byGenesis(method.token.genesisHash);
    // `failed-precondition` says that the link names nobody but this node.
    const isUnanswered = ["unavailable", "failed-precondition"].includes(LatticeError.from(error).code);
    // The data in a backup stays its owner's after a removal. Members refuse the next sync, and this node then knows
    // that it is out.
    const isOutSinceBackup = hasBackup && isFormerMemberRefusal(error) && hasHeads(found.store!, method);
    // A backup is needed most if the keeper has lost the store.
    const mayUseCopy = isUnanswered || isKeeperMissingData(error) || isOutSinceBackup;
    if (entry?.store === undefined || !mayUseCopy) throw error;
    return { kind: "alone", copy: { ...entry, store: entry.store }, recovery: method, error };
  }
}

async function enrolInCopy(state: In<"alone">, join: Join): Promise<In<"arriving">> {
  const { copy } = state;
  const { store } = copy;
  await recoverAlone(state, join);

  // No sync follows, so the keys are taken at once, from the log of the copy.
  const takeKeys = expectKeys(store, join);
  await takeKeys?.();
  const warning = reason`the phrase has made this node a member, and any other members learn of that at the next sync; if it has no address of theirs, ${advice("make-link", "make a link")} on one, and join with that link and the phrase`;
  return { kind: "arriving", copy, warnings: [warning] };
}

async function createCopy({ acceptance }: In<"accepted">, join: Join): Promise<In<"syncing">> {
  const { genesis, contact, inviterAheadMs } = acceptance;
  const { token } = join.method;
  assert(equalBytes(sha256(genesis.body), token.genesisHash), "an acceptance has a verified genesis");

  // This node may have a damaged copy, which then opens with what is left of its log.
  await join.rebuilds.restore(token.genesisHash, genesis, contact);
  // A dead keeper names no successor. So if the keepers of an existing copy are silent, this tries those of the token.
  await join.encryption.keepers.follow(token);

  const copy = await openCopy(acceptance, join);
  // The contact's answer shows how far its clock is ahead. `assertNotHeldBack` needs that difference.
  if (inviterAheadMs !== undefined) join.clocks.checkOf(copy.store)?.note(contact, inviterAheadMs);
  return { kind: "syncing", copy, contact, takeKeys: expectKeys(copy.store, join) };
}

async function* firstSync(state: In<"syncing">, join: Join): AsyncGenerator<JoinStep, In<"synced">> {
  const { copy, contact, takeKeys } = state;
  const { store } = copy;
  // A link alone admits nobody, so it skips this stage. The one intention is the genesis.
  if (join.method.kind !== "link") yield { stage: "admitted", entry: copy, intentionCount: 1 };

  // Members may have refused this node before, so its next dial must not wait for the usual delay.
  join.connector.retryNow(store);
  // A removed keeper still serves a recovery, and the session ends as soon as the log shows that removal. The sync then
  // reports a failure, which the join ignores.
  const isFormerKeeper = (): boolean => store.isOpen && join.encryption.keepers.isFormer(store, contact);
  const syncing = syncWithPeer(store, contact, join).then((outcome) =>
    outcome.kind === "synced" || isFormerKeeper() ? undefined : outcome.error,
  );
  // In an encrypted store, the op that gives a newcomer its key is at the end of the log. Until it arrives, the state
  // would read every write in vain. So `reproject` starts the state again, and lets it apply only system ops until the
  // sync has ended.
  if (takeKeys && !store.roster.wasAdmitted(join.self)) await store.reproject({ after: syncing });

  const error = yield* withProgress(syncing, copy, join);
  if (error === undefined) {
    // `openCopy` has marked a new copy as `partial`, so that no read takes it for complete. Now it is complete.
    await join.stores.noteWhole(store, "join");
    return { ...state, kind: "synced" };
  }
  // The node does not keep the phrase, which the rest of a recovery needs. A caller may also remove the copy again.
  const next = asRecovery(join.method) ? "repeat this to finish" : "it continues automatically";
  const text = reason`joined, but the first sync with ${shortForm(contact)} failed: ${error}; ${next}`;
  throw new LatticeError("unavailable", unfinished(text));
}

async function checkAndTakeKeys({ copy, contact, takeKeys }: In<"synced">, join: Join): Promise<JoinState> {
  const { store, row } = copy;
  if (takeKeys) assertNotHeldBack(store, join);
  assertRecoveryIsWhole(store, contact, join);
  // A contact that has not heard of this node's removal still accepts it, as another device of a removed person does.
  // So this throws if the node knows of its removal from elsewhere.
  if (store.isOpen) join.departures.assertInside(store);

  await takeKeys?.();
  const isReturn = row.isReturning === true || join.catalog.subtree(copy).some(({ isDamaged }) => isDamaged);
  return isReturn ? { kind: "returning", copy, contact } : { kind: "arriving", copy, warnings: [] };
}

/**
 * Fetches this node's lost writes in the root and its child stores: from the contact, then from all members that are
 * reachable.
 */
async function fetchLostWrites({ copy, contact }: In<"returning">, join: Join): Promise<In<"arriving">> {
  const { catalog, membership, rebuilds, returns, signal } = join;
  const { store } = copy;
  await returns.fetchFrom(store, contact, signal);
  // A damaged child is restored from the genesis that its parent lists, so this must follow the fetch.
  await rebuilds.restoreBelow(catalog.entryOf(store) ?? copy);

  const fetch = async (peer: PubKey): Promise<void> => {
    const outcome = await syncWithPeer(store, peer, join);
    // An unreachable member does not fail the join. `caveats` warns if that member may have more of the lost writes.
    if (outcome.kind === "failed") return;
    await Promise.all(catalog.below(store).map((child) => syncWithPeer(child, peer, join)));
    await returns.fetchFrom(store, peer, signal);
  };
  await Promise.all(membership.peersOf(store).map(fetch));
  return { kind: "arriving", copy, warnings: returns.caveats(store) };
}

async function arrive({ copy, warnings }: In<"arriving">, join: Join): Promise<In<"done">> {
  const { people, clock, method, signal, tokenText } = join;
  const { store } = copy;
  const recovery = asRecovery(method);
  const isInvited = isInvite(method.token);
  const caveats = await reconcilePerson(store, { people, clock, phrase: recovery?.phrase, isInvited });

  let removedDevices: Reason[] = [];
  // A person can have only so many devices, and a recovery adds one. Near the limit, `makeRoom` removes unused ones.
  if (recovery?.makesRoom === true)
    removedDevices = await join.retirements.makeRoom([store], { phrase: recovery.phrase, signal });
  // This waits briefly until the keepers have those removals.
  if (removedDevices.length > 0) await join.encryption.keepers.tell(store);

  // If this node was a member before it got the invite, its user may wrongly expect to be somebody new.
  const unusedInvite = whyInviteAdmitsNobody(store, tokenText) ?? [];
  return { kind: "done", copy, warnings: warnings.concat(caveats, removedDevices, unusedInvite) };
}

/** A keeper must not see names, so a newcomer to an encrypted store names itself when it has the keys. */
function newcomerFor(token: InviteToken | StoreLink, { people, nodeName: name }: JoinOptions): Newcomer {
  const { isEncrypted } = isInvite(token) ? token : typeOfRow(parseOffered(token.genesis).ops.storeType);
  return { ...people.profile, name, ...(isEncrypted && { name: "", personName: "" }) };
}

/** Prepares an encrypted store for its first sync, so that the keys of the invite open its writes as they come. */
function expectKeys(root: Store, { encryption, nodeName: name, method }: Join): TakeKeys {
  const secret = isInvite(method.token) ? method.token.secret : undefined;
  return cipherOf(root) && encryption.expect(root, { name, secret, phrase: asRecovery(method)?.phrase });
}

/**
 * A node holds back writes that are dated far ahead of its clock. If its clock is behind, that includes its own
 * admission, without which it has no keys. It gets them by itself when the clock is right. A plain store needs no keys,
 * so its join is not refused for this.
 */
function assertNotHeldBack(root: Store, { clocks, membership, self }: JoinPorts): void {
  const difference = clocks.checkOf(root)?.difference();
  // `aheadMs` is negative if this node's clock is behind. Up to `FUTURE_MS_MAX`, nothing is held back.
  if (root.roster.wasAdmitted(self) || difference === undefined || difference.aheadMs > -FUTURE_MS_MAX)
    return;
  const text = `cannot finish the join, because ${clockText(difference, (peer) => membership.labelOf(root, peer))}`;
  throw new LatticeError("failed-precondition", coded("clock-wrong", { aheadMs: difference.aheadMs }, text));
}

/**
 * The *heads* of a link are the latest changes of the members that its maker knew. The admission of a recovered device
 * names them as parents, so it does not count in a log that lacks them. A store that has closed meanwhile cannot be
 * checked.
 */
function assertRecoveryIsWhole(root: Store, contact: PubKey, { method, self }: Join): void {
  const recovery = asRecovery(method);
  if (recovery === undefined || !root.isOpen) return;
  if (root.roster.wasAdmitted(self) && hasHeads(root, recovery)) return;
  throw new LatticeError("unavailable", reason`cannot recover through ${shortForm(contact)}: ${LACKS_HEADS}`);
}

async function* withProgress<T>(work: Promise<T>, copy: Copy, join: Join): AsyncGenerator<JoinStep, T> {
  let isDone = false;
  // The error is thrown below, where `work` is awaited.
  void work.finally(() => (isDone = true)).catch(() => undefined);
  while (!isDone) {
    yield { stage: "syncing", ...progressOf(copy, join) };
    await waitAtMost(join.clock, FIRST_SYNC_PROGRESS_MS, work);
  }
  return await work;
}

function progressOf(copy: Copy, { catalog }: Join): Omit<JoinStep, "stage"> {
  const { store } = copy;
  return { entry: catalog.entryOf(store) ?? copy, intentionCount: store.history.local.summary().count };
}
