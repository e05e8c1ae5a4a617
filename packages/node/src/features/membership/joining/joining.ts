/**
 * Joins a store with an invite or a link (weaver.md §7), on the side of the joining node.
 *
 *   asking → admitted → syncing → synced → (returning) → arriving → done
 *      └---→ alone ------------------------------------------┘
 *
 * Each state has one function, which returns the next state or throws. No state is saved: the store begins with its genesis
 * alone, and an ordinary session brings the rest. So a join that broke off can be repeated.
 */
import type { Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import {
  advice,
  assert,
  coded,
  codeIn,
  durationText,
  equalBytes,
  FUTURE_MS_MAX,
  LatticeError,
  reason,
  reasonOf,
  sha256,
  type IntentionId,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { decodeInviteToken, decodeStoreLink, type InviteToken, type StoreLink } from "@lattice/systemstore";
import { assertNoAccountLink } from "./account-link.ts";
import { arriveAsPerson } from "./arrive.ts";
import { askConsent, type Asker, type Consent } from "./consent.ts";
import { LACKS_HEADS } from "./credentials.ts";
import { recoverFromCopy } from "../people/recover-from-copy.ts";
import type { Retirements } from "../retirements/retirements.ts";
import type { People } from "../people/people.ts";
import { whyInviteAdmitsNobody } from "./invites.ts";
import { FIRST_SYNC_PROGRESS_MS } from "../../../limits.ts";
import type { Membership } from "../../../stores/membership.ts";
import { syncWithPeer } from "../../../sessions/peer-sync.ts";
import type { Reach } from "../../../reach/reach.ts";
import type { Rebuilds } from "../../history/recovery/rebuilds.ts";
import type { Returns } from "../../history/recovery/returns.ts";
import { clockText } from "../../../stores/clocks/clock-check.ts";
import type { RootClocks } from "../../../stores/clocks/root-clocks.ts";
import type { Entry } from "../../../stores/store-catalog.ts";
import { typeOfRow } from "../../../stores/inventory.ts";
import { parseOffered, type Stores } from "../../../stores/stores.ts";
import type { Encryption } from "../../secrecy/encryption/encryption.ts";
import type { Newcomer } from "../people/enrolment.ts";
import type { SessionPorts } from "../../../sessions/session-ports.ts";
import { checkName, type NodeName } from "../../../stores/node-name.ts";
import { faultReason } from "@lattice/sync";

/** A stage of joining a store, with the number of intentions received so far. */
export interface JoinStep {
  readonly stage: "connecting" | "admitted" | "syncing" | "done";
  readonly entry?: Entry;
  readonly intentionCount: number;
  /** At the end, such as after a lost disk; one line each. */
  readonly warnings?: readonly Reason[];
}

export interface JoinChoices {
  readonly signal?: AbortSignal;
  /** The name with which a newcomer is admitted. Default: the name of this node. */
  readonly name?: string | undefined;
  /** If this node is a member already, the invite is left for somebody else, and does not raise its role. */
  readonly sparesInvite?: boolean;
  /** With a link: a recovery phrase, which makes this node a device of its person. */
  readonly phrase?: string | undefined;
  /** With an invite: the phrase of this node's person. If the store has readmitted that person, the join becomes a recovery. */
  readonly ownPhrase?: string | undefined;
  /** With a phrase: accepts a member that lacks changes which the link knows. */
  readonly force?: boolean | undefined;
  /** With a link: another device has admitted this node, so it has no earlier writes to wait for. With an invite, false says that it was a member before. */
  readonly isNew?: boolean | undefined;
  /** With a phrase: removes no device to make room. An account does that in all its teams together. */
  readonly sparesDevices?: boolean | undefined;
  /** Gets the warning that the keeper may lack writes, which the last step has too. */
  readonly onLoss?: ((warning: Reason) => void) | undefined;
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
  readonly retirements: Retirements;
  readonly encryption: Encryption;
}

type JoinOptions = JoinPorts &
  Omit<JoinChoices, "name" | "signal"> & {
    readonly nodeName: string;
    readonly signal: AbortSignal | undefined;
  };

/** The facts that stay the same during a join. */
type Join = JoinOptions & Asker & { readonly text: string };

type JoinState =
  | { kind: "asking" }
  /** No member has answered a recovery, but this node has a copy. */
  | { kind: "alone"; copy: Copy; phrase: string; error: unknown }
  /** A member has admitted this node, or knows it already. */
  | { kind: "admitted"; consent: Consent }
  | { kind: "syncing"; copy: Copy; contact: PubKey; takeKeys: TakeKeys }
  | { kind: "synced"; copy: Copy; contact: PubKey; takeKeys: TakeKeys }
  /** This node has lost writes of its own, or has damaged stores; see `Returns`. */
  | { kind: "returning"; copy: Copy; contact: PubKey }
  /** The node has the store, but not yet the name and the phrase of its person. */
  | { kind: "arriving"; copy: Copy; warnings: Reason[] }
  | { kind: "done"; copy: Copy; warnings: Reason[] };

type In<Kind> = Extract<JoinState, { kind: Kind }>;
/** See `Encryption.expect`. Undefined for a plain store. */
type TakeKeys = (() => Promise<void>) | undefined;
type Copy = Entry & { readonly store: Store };

/** See `Node.join`. Throws at once if the name is invalid. */
export function startJoin(
  tokenText: string,
  { signal, name, sparesInvite, phrase, ownPhrase, force, isNew, sparesDevices, onLoss }: JoinChoices,
  ports: JoinPorts,
): AsyncIterable<JoinStep> {
  if (name !== undefined) checkName(name, "node");
  const nodeName = name ?? ports.name.value;
  return joinStore(tokenText, {
    ...ports,
    nodeName,
    sparesInvite,
    phrase,
    ownPhrase,
    force,
    isNew,
    sparesDevices,
    onLoss,
    signal,
  });
}

async function* joinStore(text: string, options: JoinOptions): AsyncIterable<JoinStep> {
  const join = readJoin(text, options);
  yield { stage: "connecting", intentionCount: 0 };
  try {
    yield* runJoin(join);
  } catch (error) {
    if (join.ownPhrase === undefined || codeIn(reasonOf(error))?.code !== "phrase-needed") throw error;
    yield* runJoin({ ...join, phrase: join.ownPhrase });
  }
}

async function* runJoin(join: Join): AsyncIterable<JoinStep> {
  let state: JoinState = { kind: "asking" };
  const losses: Reason[] = [];
  while (state.kind !== "done") {
    if (state.kind === "admitted" && state.consent.fault)
      losses.push(faultReason(state.consent.fault, state.consent.contact));
    state = yield* advance(state, join);
  }
  const { copy } = state;
  const warnings = [...losses, ...state.warnings];
  for (const loss of losses) join.onLoss?.(loss);
  yield { stage: "done", ...progressOf(copy, join), ...(warnings.length > 0 && { warnings }) };
}

async function* advance(
  state: Exclude<JoinState, In<"done">>,
  join: Join,
): AsyncGenerator<JoinStep, JoinState> {
  if (state.kind === "asking") return await ask(join);
  if (state.kind === "alone") return await enrolInCopy(state, join);
  if (state.kind === "admitted") return await createCopy(state, join);
  if (state.kind === "syncing") return yield* firstSync(state, join);
  if (state.kind === "synced") return await unlock(state, join);
  if (state.kind === "returning") return await fetchLostWrites(state, join);
  return await arrive(state, join);
}

/** Members come before a copy, because they would not know a node that has admitted itself. */
async function ask(join: Join): Promise<In<"admitted" | "alone">> {
  try {
    return { kind: "admitted", consent: await askConsent(join) };
  } catch (error) {
    if ("secret" in join.token) throw error;
    const entry = join.catalog.byGenesis(join.token.genesisHash);
    const isAlone = ["unavailable", "failed-precondition"].includes(LatticeError.from(error).code);
    if (join.phrase === undefined || entry?.store === undefined || !isAlone) throw error;
    return { kind: "alone", copy: { ...entry, store: entry.store }, phrase: join.phrase, error };
  }
}

async function enrolInCopy({ copy, phrase, error }: In<"alone">, join: Join): Promise<In<"arriving">> {
  assert(!("secret" in join.token), "a recovery has a link");
  if (!join.heads.every((id) => copy.store.history.has(id))) {
    const text = reason`no member has let this node in, and its own copy does not help: ${LACKS_HEADS}`;
    throw new LatticeError("unavailable", text, { cause: error });
  }
  if (!(await recoverFromCopy(copy.store, phrase, { ...join.newcomer, clock: join.clock }))) throw error;
  await expectKeys(copy.store, join)?.();
  const warning = reason`no member has answered, so this node has enrolled in its own copy; the others hear of that when it reaches one: if it knows no address, ${advice("make-link", "make a link")} on a member, and recover again with it`;
  return { kind: "arriving", copy, warnings: [warning] };
}

async function createCopy({ consent }: In<"admitted">, join: Join): Promise<In<"syncing">> {
  const { genesis, contact, inviterAheadMs } = consent;
  assert(equalBytes(sha256(genesis.body), join.token.genesisHash), "a consent has a verified genesis");
  await join.rebuilds.restore(join.token.genesisHash, genesis, contact);
  await join.encryption.keepers.follow(join.token);
  const copy = await begin(consent, join);
  if (inviterAheadMs !== undefined) join.clocks.checkOf(copy.store)?.note(contact, inviterAheadMs);
  return { kind: "syncing", copy, contact, takeKeys: expectKeys(copy.store, join) };
}

async function* firstSync(state: In<"syncing">, join: Join): AsyncGenerator<JoinStep, In<"synced">> {
  const { copy, contact, takeKeys } = state;
  const { store } = copy;
  if ("secret" in join.token || join.phrase !== undefined)
    yield { stage: "admitted", entry: copy, intentionCount: 1 };
  join.connector.retryNow(store);
  // A removed keeper still serves a recovery, and the session ends as soon as the log shows that removal.
  const isOver = (): boolean => store.isOpen && join.encryption.keepers.isFormer(store, contact);
  const syncing = syncWithPeer(store, contact, join).then((outcome) =>
    outcome.kind === "synced" || isOver() ? undefined : outcome.error,
  );
  // A newcomer's key is at the end of the log, so all writes before it would have to be read twice.
  if (takeKeys && !store.roster.wasAdmitted(join.self)) await store.reproject({ after: syncing });
  const error = yield* withProgress(syncing, copy, join);
  if (error === undefined) return { ...state, kind: "synced" };
  const text = reason`joined, but the first sync with ${shortForm(contact)} failed: ${error}; it continues automatically`;
  throw new LatticeError("unavailable", unfinished(text));
}

/** Checks that the sync has brought all that it should, and takes the keys. */
async function unlock({ copy, contact, takeKeys }: In<"synced">, join: Join): Promise<JoinState> {
  const { store, row } = copy;
  if (takeKeys) assertNotHeldBack(store, join);
  const isWhole = (): boolean =>
    store.roster.wasAdmitted(join.self) && join.heads.every((id) => store.history.has(id));
  if (join.phrase !== undefined && store.isOpen && !isWhole())
    throw new LatticeError(
      "unavailable",
      reason`cannot recover through ${shortForm(contact)}: ${LACKS_HEADS}`,
    );
  await takeKeys?.();
  const isReturn = row.isReturning === true || join.catalog.subtree(copy).some(({ isDamaged }) => isDamaged);
  return isReturn ? { kind: "returning", copy, contact } : { kind: "arriving", copy, warnings: [] };
}

/** Also fetches the child stores, and asks all other members that are reachable. */
async function fetchLostWrites({ copy, contact }: In<"returning">, join: Join): Promise<In<"arriving">> {
  const { catalog, membership, rebuilds, returns, signal } = join;
  const { store } = copy;
  await returns.fetchFrom(store, contact, signal);
  await rebuilds.restoreBelow(catalog.entryOf(store) ?? copy);
  const fetch = async (peer: PubKey): Promise<void> => {
    if ((await syncWithPeer(store, peer, join)).kind === "failed") return;
    await Promise.all(catalog.below(store).map((child) => syncWithPeer(child, peer, join)));
    await returns.fetchFrom(store, peer, signal);
  };
  await Promise.all(membership.peersOf(store).map(fetch));
  return { kind: "arriving", copy, warnings: returns.caveats(store) };
}

async function arrive({ copy, warnings }: In<"arriving">, join: Join): Promise<In<"done">> {
  const { people, clock, phrase, token, text } = join;
  const caveats = await arriveAsPerson(copy.store, { people, clock, phrase, isInvited: "secret" in token });
  const makesRoom = phrase !== undefined && join.sparesDevices !== true;
  const retired = makesRoom ? await join.retirements.makeRoom([copy.store], { ...join, phrase }) : [];
  if (retired.length > 0) await join.encryption.keepers.tell(copy.store);
  return {
    kind: "done",
    copy,
    warnings: warnings.concat(caveats, retired, whyInviteAdmitsNobody(copy.store, text) ?? []),
  };
}

/** Checks the token before anyone is asked. */
function readJoin(text: string, options: JoinOptions): Join {
  assertNoAccountLink(text);
  const token = decodeStoreLink(text) ?? decodeInviteToken(text);
  if ("secret" in token) assertCanRedeem(token, options);
  const heads = "secret" in token || options.force === true ? [] : (token.heads ?? []);
  return { ...options, text, token, heads: heads as IntentionId[], newcomer: newcomerFor(token, options) };
}

function assertCanRedeem(
  { expiresMs, inviter, genesisHash }: InviteToken,
  { self, clock, phrase, catalog }: JoinOptions,
): void {
  if (expiresMs <= clock.now()) {
    const text = reason`the invite has expired, ${durationText(clock.now() - expiresMs)} ago by this computer's clock: ${advice("ask-invite", "ask for a new one", "for a new one")}, or set the clock`;
    throw new LatticeError("invite-expired", text);
  }
  const { store, row } = catalog.byGenesis(genesisHash) ?? {};
  if (equalBytes(inviter, self) && (store?.system.isMember(self) !== true || row?.removal !== undefined)) {
    const text = reason`this node created the invite while it was a member: ${advice("ask-invite", "ask for a new one", "for a new one")}`;
    throw new LatticeError("failed-precondition", coded("invite-invalid", { cause: "withdrawn" }, text));
  }
  if (equalBytes(inviter, self)) {
    const text = "this node created the invite itself: join from another node";
    throw new LatticeError("failed-precondition", coded("already-member", {}, text));
  }
  if (phrase === undefined) return;
  const text = reason`a recovery phrase needs a link, and this is an invite: ask any member to ${advice("make-link", "make a link")}`;
  throw new LatticeError("invalid-argument", coded("link-needed", {}, text));
}

/** Without its own admission a node has no keys. It gets them by itself when the clock is right. */
function assertNotHeldBack(root: Store, { clocks, membership, self }: JoinPorts): void {
  const difference = clocks.checkOf(root)?.difference();
  if (root.roster.wasAdmitted(self) || difference === undefined || difference.aheadMs > -FUTURE_MS_MAX)
    return;
  const text = `cannot finish the join, because ${clockText(difference, (peer) => membership.labelOf(root, peer))}`;
  throw new LatticeError("failed-precondition", coded("clock-wrong", { aheadMs: difference.aheadMs }, text));
}

/** A keeper must not see names, so a newcomer to an encrypted store names itself when it has the keys. */
function newcomerFor(token: InviteToken | StoreLink, { people, nodeName: name }: JoinOptions): Newcomer {
  const { isEncrypted } = "secret" in token ? token : typeOfRow(parseOffered(token.genesis).ops.storeType);
  return { ...people.newcomer, name, ...(isEncrypted && { name: "", personName: "" }) };
}

function expectKeys(root: Store, { encryption, nodeName: name, phrase, token }: Join): TakeKeys {
  const secret = "secret" in token ? token.secret : undefined;
  return cipherOf(root) && encryption.expect(root, { name, secret, phrase });
}

/** Creates the store if necessary. If an earlier attempt has left it without members, the new contact takes over. */
async function begin({ genesis, contact, wasMember }: Consent, join: Join): Promise<Copy> {
  const { stores, catalog, membership, returns } = join;
  const origin = { inviter: contact, ...(wasMember === true && { isReturning: true }) };
  const { store, problem, ...entry } = await stores.begin(genesis, origin);
  if (store === undefined)
    throw new LatticeError(
      "failed-precondition",
      unfinished(reason`joined, but the store is not open: ${problem}`),
    );
  const row = { ...entry.row, leaving: undefined };
  if (entry.row.leaving !== undefined) await stores.putRow(store, row);
  const isOnlyCreator =
    store.history.local.summary().count === 1 && store.system.admissionOf(store.author) !== undefined;
  if (wasMember === true && (isOnlyCreator || membership.unprovenContact(store) !== undefined))
    await stores.putRow(store, { ...row, ...origin }).finally(() => returns.attach(store));
  return { row, problem, ...catalog.entryOf(store), store };
}

/** The code of a cause, such as a full disk, says more. */
function unfinished(text: Reason): Reason {
  return codeIn(text) ? text : coded("join-unfinished", {}, text);
}

/** Regularly reports the progress until `work` is done. */
async function* withProgress<T>(work: Promise<T>, copy: Copy, join: Join): AsyncGenerator<JoinStep, T> {
  let isDone = false;
  // The error is thrown below, where `work` is awaited.
  void work.finally(() => (isDone = true)).catch(() => undefined);
  while (!isDone) {
    yield { stage: "syncing", ...progressOf(copy, join) };
    let cancel = () => {};
    const pause = new Promise<void>(
      (resolve) => (cancel = join.clock.after(FIRST_SYNC_PROGRESS_MS, resolve)),
    );
    await Promise.race([work, pause]).finally(cancel);
  }
  return await work;
}

function progressOf(copy: Copy, { catalog }: Join): Omit<JoinStep, "stage"> {
  const { store } = copy;
  return { entry: catalog.entryOf(store) ?? copy, intentionCount: store.history.local.summary().count };
}
