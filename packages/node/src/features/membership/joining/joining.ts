/**
 * Joins a store with an invite or a link (weaver.md §7), on the side of the joining node.
 *
 * A join has three parts. First a member consents: with an invite it admits this node, and with a link it already knows it.
 * Then the store is created here from its genesis alone, which the token identifies by its hash. An ordinary session with that
 * member brings the rest. So a join that broke off can be repeated. A node that was a member before also waits for its own
 * earlier writes; see `Returns`. So does each store that is here but damaged, which the join restores.
 */
import { parseGenesis, type Store, verifyGenesis } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import {
  advice,
  durationText,
  equalBytes,
  FUTURE_MS_MAX,
  LatticeError,
  reason,
  toHex,
  type Clock,
  type Hash,
  type IntentionId,
  type PubKey,
  type Reason,
} from "@lattice/model";
import type { JoinGrant } from "@lattice/sync";
import {
  decodeInviteToken,
  decodeStoreLink,
  inviteId,
  type InviteToken,
  type StoreLink,
} from "@lattice/systemstore";
import { assertNoAccountLink } from "../account/account-link.ts";
import { arriveAsPerson } from "./arrive.ts";
import { askAdmins, type AskOptions, type Contacts } from "./ask-admins.ts";
import { LACKS_HEADS, ofInvite, ofPhrase } from "./credentials.ts";
import { recoverFromCopy } from "../people/recover-from-copy.ts";
import type { People } from "../people/people.ts";
import type { Connector } from "../../../sessions/connector.ts";
import { followLink, otherMembers } from "./follow-link.ts";
import { whyInviteAdmitsNobody } from "./invites.ts";
import { FIRST_SYNC_PROGRESS_MS } from "../../../limits.ts";
import type { Membership } from "../../../stores/membership.ts";
import { syncWithPeer } from "../../../sessions/peer-sync.ts";
import { sourceOf } from "../../../reach/address-book.ts";
import type { Reach } from "../../../reach/reach.ts";
import type { Rebuilds } from "../../history/recovery/rebuilds.ts";
import type { Returns } from "../../history/recovery/returns.ts";
import { clockText } from "../../health/clocks/clock-check.ts";
import type { RootClocks } from "../../health/clocks/root-clocks.ts";
import type { Entry, StoreCatalog } from "../../../stores/store-catalog.ts";
import { typeOfRow } from "../../../stores/inventory.ts";
import { parseOffered, type Stores } from "../../../stores/stores.ts";
import type { Encryption } from "../../secrecy/encryption/encryption.ts";
import type { Newcomer } from "../people/enrolment.ts";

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
  /** With a phrase: accepts a member that lacks changes which the link knows. */
  readonly force?: boolean | undefined;
  /** With a link: another device has admitted this node, so it has no earlier writes to wait for. */
  readonly isNew?: boolean | undefined;
}

export interface JoinParts {
  readonly self: PubKey;
  readonly clock: Clock;
  readonly reach: Reach;
  readonly stores: Stores;
  readonly catalog: StoreCatalog;
  readonly clocks: RootClocks;
  readonly connector: Connector;
  readonly membership: Membership;
  readonly rebuilds: Rebuilds;
  readonly returns: Returns;
  readonly people: People;
  readonly encryption: Encryption;
}

interface JoinOptions extends GivenOptions {
  readonly newcomer: Newcomer;
}

interface GivenOptions extends JoinParts {
  readonly nodeName: string;
  readonly sparesInvite: boolean | undefined;
  readonly phrase: string | undefined;
  readonly force: boolean | undefined;
  readonly isNew: boolean | undefined;
  readonly signal: AbortSignal | undefined;
}

/** A member's consent to sync with this node. */
interface Consent extends Pick<JoinGrant, "genesis" | "wasMember" | "inviterAheadMs"> {
  readonly contact: PubKey;
}

/** See `Node.join`. */
export async function* joinStore(text: string, given: GivenOptions): AsyncIterable<JoinStep> {
  const { self, clock, catalog, clocks, connector, signal, phrase } = given;
  assertNoAccountLink(text);
  const token = decodeStoreLink(text) ?? assertCanRedeem(text, { self, nowMs: clock.now() });
  const options = { ...given, newcomer: newcomerFor(token, given) };
  if ("secret" in token && phrase !== undefined)
    throw new LatticeError(
      "invalid-argument",
      reason`a recovery phrase needs a link, and this is an invite: ask any member to ${advice("make-link", "make a link")}`,
    );
  yield { stage: "connecting", intentionCount: 0 };
  const consent = await ("secret" in token
    ? byInvite(token, options)
    : byLink(token, options).catch((error: unknown) => byCopy(token, error, options)));
  if ("stage" in consent) return yield consent;
  const { contact, inviterAheadMs } = consent;
  await options.rebuilds.restore(token.genesisHash, consent.genesis, contact);
  const store = await begin(consent, options);
  const entry = catalog.entryOf(store)!;
  if (inviterAheadMs !== undefined) clocks.checkOf(store)?.note(contact, inviterAheadMs);
  const arrive = expectKeys(store, options, "secret" in token ? token.secret : undefined);
  const now = () => ({
    entry: catalog.entryOf(store) ?? entry,
    intentionCount: store.history.local.summary().count,
  });
  if ("secret" in token || phrase !== undefined) yield { stage: "admitted", entry, intentionCount: 1 };
  connector.retryNow(store);
  // A removed keeper still serves a recovery, and the session ends as soon as the log shows that removal.
  const isOver = (): boolean => options.encryption.keepers.isFormer(store, contact);
  const syncing = syncWithPeer(store, contact, { clock, connector, signal }).then((synced) =>
    synced.kind === "synced" || (store.isOpen && isOver()) ? undefined : synced.error,
  );
  // A newcomer's key is at the end of the log, so all writes before it would have to be read twice.
  if (arrive !== undefined && !store.roster.wasAdmitted(self)) await store.reproject({ after: syncing });
  yield* firstSync(syncing, { clock, now, peer: contact });
  if (arrive !== undefined) assertNotHeldBack(store, options);
  const heads = "secret" in token || options.force === true ? [] : (token.heads ?? []);
  const isWhole = (): boolean =>
    store.roster.wasAdmitted(self) && heads.every((id) => store.history.has(id as IntentionId));
  if (phrase !== undefined && store.isOpen && !isWhole())
    throw new LatticeError(
      "unavailable",
      reason`cannot recover through ${toHex(contact).slice(0, 8)}: ${LACKS_HEADS}`,
    );
  await arrive?.();
  const isReturn =
    entry.row.isReturning === true || catalog.subtree(entry).some(({ isDamaged }) => isDamaged);
  const caveats = isReturn ? await finishReturn(store, contact, options) : [];
  caveats.push(...(await arriveAsPerson(store, { ...options, isInvited: "secret" in token })));
  const warnings = [...caveats, whyInviteAdmitsNobody(store, text)].filter((line) => line !== undefined);
  yield { stage: "done", ...now(), ...(warnings.length > 0 && { warnings }) };
}

/** Without its own admission a node has no keys. It gets them by itself when the clock is right. */
function assertNotHeldBack(root: Store, { clocks, membership, self }: JoinParts): void {
  const difference = clocks.checkOf(root)?.difference();
  if (root.roster.wasAdmitted(self) || difference === undefined || difference.aheadMs > -FUTURE_MS_MAX)
    return;
  const text = clockText(difference, (peer) => membership.labelOf(root, peer));
  throw new LatticeError("failed-precondition", `cannot finish the join, because ${text}`);
}

/** A keeper must not see names, so a newcomer to an encrypted store names itself when it has the keys. */
function newcomerFor(token: InviteToken | StoreLink, { people, nodeName: name }: GivenOptions): Newcomer {
  const { isEncrypted } = "secret" in token ? token : typeOfRow(parseOffered(token.genesis).ops.storeType);
  return { ...people.newcomer, name, ...(isEncrypted && { name: "", personName: "" }) };
}

/** See `Encryption.expect`. Undefined for a plain store. */
function expectKeys(
  root: Store,
  { encryption, nodeName: name, phrase }: GivenOptions,
  secret?: Uint8Array,
): (() => Promise<void>) | undefined {
  return cipherOf(root) && encryption.expect(root, { name, secret, phrase });
}

function byInvite(token: InviteToken, options: JoinOptions): Promise<Consent> {
  const credentials = ofInvite(token, options.newcomer);
  return askMembers({ ...token, inviteId: inviteId(token) }, credentials, options);
}

async function byPhrase(
  link: StoreLink & { genesisHash: Hash },
  phrase: string,
  options: JoinOptions,
): Promise<Consent> {
  const { genesisHash } = link;
  const credentials = ofPhrase(phrase, options.force === true ? { genesisHash } : link, options.newcomer);
  const [first, ...others] = otherMembers(link, options.self);
  const helpers = others.map((member) => ({ ...member, admits: true }));
  return await askMembers(
    { genesisHash, inviter: first!.peer, addresses: first!.addresses, helpers },
    credentials,
    options,
  );
}

/** Members come first, because they would not know a node that has admitted itself. Throws `error` if a copy does not help. */
async function byCopy(
  { genesisHash, heads = [] }: StoreLink & { genesisHash: Hash },
  error: unknown,
  options: JoinOptions,
): Promise<JoinStep> {
  const { catalog, people, phrase, clock, newcomer } = options;
  const entry = catalog.byGenesis(genesisHash);
  const isAlone = ["unavailable", "failed-precondition"].includes(LatticeError.from(error).code);
  if (phrase === undefined || entry?.store === undefined || !isAlone) throw error;
  const { history } = entry.store;
  if (options.force !== true && !heads.every((id) => history.has(id as IntentionId)))
    throw new LatticeError(
      "unavailable",
      reason`no member has let this node in, and its own copy does not help: ${LACKS_HEADS}`,
      { cause: error },
    );
  if (!(await recoverFromCopy(entry.store, phrase, { ...newcomer, clock }))) throw error;
  await expectKeys(entry.store, options)?.();
  await arriveAsPerson(entry.store, { people, clock, phrase, isInvited: false });
  const warning = reason`no member has answered, so this node has enrolled in its own copy; the others hear of that when it reaches one: if it knows no address, ${advice("make-link", "make a link")} on a member, and recover again with it`;
  return {
    stage: "done",
    entry,
    intentionCount: entry.store.history.local.summary().count,
    warnings: [warning],
  };
}

async function askMembers(
  token: Contacts,
  credentials: AskOptions["credentials"],
  options: JoinOptions,
): Promise<Consent> {
  const { dialler, own, book } = options.reach;
  const { channel, grant } = await askAdmins(token, {
    ...options,
    nodeName: options.newcomer.name,
    credentials,
    dialler,
    addresses: own.list(),
  });
  for (const { peer, addresses } of grant.peers) book.learn(peer as PubKey, addresses, sourceOf(channel));
  book.trust(token.inviter, token.addresses);
  const isCreator = equalBytes(verifyGenesis(grant.genesis, token.genesisHash).author, options.self);
  return { ...grant, contact: channel.peer, wasMember: grant.wasMember ?? isCreator };
}

async function byLink(link: StoreLink & { genesisHash: Hash }, options: JoinOptions): Promise<Consent> {
  const { dialler, book } = options.reach;
  const { genesis, genesisHash, members } = link;
  if (parseGenesis(verifyGenesis(genesis, genesisHash)).parent.length > 0)
    throw new LatticeError(
      "invite-invalid",
      reason`the link does not lead to a root store: ask any member to ${advice("make-link", "make a link")}`,
    );
  if (options.phrase !== undefined) return await byPhrase(link, options.phrase, options);
  const contact = await followLink(link, { ...options, dialler });
  for (const { peer, addresses } of members)
    book.learn(peer, addresses, { reporter: options.self, scope: "machine" });
  return { genesis, contact: contact.peer, wasMember: options.isNew !== true };
}

/** Creates the store if necessary. If an earlier attempt has left it without members, the new contact takes over. */
async function begin(
  { genesis, contact, wasMember }: Consent,
  { stores, membership, returns }: JoinOptions,
): Promise<Store> {
  const origin = { inviter: contact, ...(wasMember === true && { isReturning: true }) };
  const { store, problem, ...entry } = await stores.begin(genesis, origin);
  if (store === undefined)
    throw new LatticeError("failed-precondition", reason`joined, but the store is not open: ${problem}`);
  const row = { ...entry.row, leaving: undefined };
  if (entry.row.leaving !== undefined) await stores.putRow(store, row);
  const isOnlyCreator =
    store.history.local.summary().count === 1 && store.system.admissionOf(store.author) !== undefined;
  if (wasMember === true && (isOnlyCreator || membership.unprovenContact(store) !== undefined))
    await stores.putRow(store, { ...row, ...origin }).finally(() => returns.attach(store));
  return store;
}

/** Also fetches the child stores, and asks all other members that are reachable. Returns warnings. */
async function finishReturn(store: Store, contact: PubKey, options: JoinOptions): Promise<Reason[]> {
  const { catalog, membership, rebuilds, returns, signal } = options;
  await returns.fetchFrom(store, contact, signal);
  await rebuilds.restoreBelow(catalog.entryOf(store)!);
  const ask = async (peer: PubKey): Promise<void> => {
    if ((await syncWithPeer(store, peer, options)).kind === "failed") return;
    await Promise.all(catalog.below(store).map((child) => syncWithPeer(child, peer, options)));
    await returns.fetchFrom(store, peer, signal);
  };
  await Promise.all(membership.peersOf(store).map(ask));
  return returns.caveats(store);
}

/** Checks a token before anyone is asked. Throws `invite-expired`, `invite-invalid` or `failed-precondition`. */
function assertCanRedeem(tokenText: string, { self, nowMs }: { self: PubKey; nowMs: number }): InviteToken {
  const token = decodeInviteToken(tokenText);
  if (token.expiresMs <= nowMs)
    throw new LatticeError(
      "invite-expired",
      `the invite has expired, ${durationText(nowMs - token.expiresMs)} ago by this computer's clock: ask for a new one, or set the clock`,
    );
  if (equalBytes(token.inviter, self))
    throw new LatticeError(
      "failed-precondition",
      "this node created the invite itself: join from another node",
    );
  return token;
}

/** Regularly reports the progress of the first sync. Throws `unavailable` if it fails. */
async function* firstSync(
  work: Promise<Reason | undefined>,
  { clock, now, peer }: { peer: PubKey; clock: Clock; now: () => { entry: Entry; intentionCount: number } },
): AsyncIterable<JoinStep> {
  let isDone = false;
  // The error is thrown below, where `work` is awaited.
  void work.finally(() => (isDone = true)).catch(() => undefined);
  while (!isDone) {
    yield { stage: "syncing", ...now() };
    let cancel = () => {};
    const pause = new Promise<void>((resolve) => (cancel = clock.after(FIRST_SYNC_PROGRESS_MS, resolve)));
    await Promise.race([work, pause]).finally(cancel);
  }
  const error = await work;
  if (error !== undefined)
    throw new LatticeError(
      "unavailable",
      reason`joined, but the first sync with ${toHex(peer).slice(0, 8)} failed: ${error}; it continues automatically`,
    );
}
