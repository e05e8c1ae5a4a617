/**
 * How a new member joins a store (weaver.md §7): one request to the inviter and one reply, or two if the newcomer enrols. The channel
 * authenticates the newcomer, and the secret proves that it was invited.
 */
import {
  concatBytes,
  ID_BYTES,
  isErrorCode,
  LatticeError,
  PUBKEY_BYTES,
  reasonOf,
  say,
  type Clock,
  type Hash,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import { VERSION } from "@lattice/model/internal/version";
import { decodeBounded, sync } from "@lattice/proto";
import { STORE_LEVEL, verifyGenesis, type Offered } from "@lattice/kernel";
import type { SyncChannel } from "./channel.ts";
import { isAddressBook } from "./frames.ts";
import {
  ADDRESS_CHARS_MAX,
  ADDRESSES_COUNT_MAX,
  FRAME_FIELD_COUNT_MAX,
  JOIN_WAIT_MS,
  PROTOCOL_VERSION,
} from "./limits.ts";
import { mustUpdate } from "./must-update.ts";
import { PeerClock } from "./peer-clock.ts";
import { faultReason, FaultRefusal } from "./keeper-fault.ts";
import { REFUSAL_TEXTS, refusalName } from "./refusal.ts";
import { REFUSAL_WORDING } from "./refusal-wording.ts";

/** The data that a new member needs to create its copy of the store and to find its peers. */
export interface JoinGrant {
  readonly genesis: Offered;
  readonly peers: readonly sync.PeerAddresses[];
  /** Whether the newcomer was a member already. */
  readonly wasMember?: boolean | undefined;
  /**
   * How far the inviter's clock is ahead of the newcomer's; negative if it is behind. undefined if the
   * inviter sent no time.
   */
  readonly inviterAheadMs?: number | undefined;
  /** If set, the newcomer is not admitted yet, and must sign an enrolment. */
  readonly enrol?: sync.Enrol | undefined;
  /** If set, it has asked only for this, and is not admitted. */
  readonly passkeyBox?: Uint8Array | undefined;
  /** Set if a keeper may lack writes that it has confirmed. */
  readonly fault?: sync.KeeperFault | undefined;
}

export interface JoinRequestOptions {
  readonly clock: Clock;
  readonly genesisHash: Hash;
  /** Shows that this node has an invite. The secret itself is never sent. */
  readonly proof?: sync.InviteProof | undefined;
  /** Sent instead of an invite. */
  readonly recoveryTag?: Uint8Array | undefined;
  /** See `JoinRequest` for these three. */
  readonly passkeyClaim?: Uint8Array | undefined;
  readonly phraseTag?: Uint8Array | undefined;
  readonly heads?: readonly Uint8Array[] | undefined;
  /** Signs an enrolment, if the member asks for one. Undefined if the offer is forged. */
  readonly enrol?:
    | ((offer: sync.Enrol & { genesisId: IntentionId }) => Promise<readonly Offered[] | undefined>)
    | undefined;
  /** See `JoinRequest`. */
  readonly sparesInvite?: boolean | undefined;
  readonly nodeName: string;
  readonly addresses: readonly string[];
  readonly signal?: AbortSignal;
}

interface Talk {
  readonly channel: SyncChannel;
  readonly frames: AsyncIterator<Uint8Array, unknown>;
}

const INVALID_ANSWER = "the inviter sent an invalid answer";

/**
 * Asks the inviter to admit this node. The returned genesis is verified against `genesisHash`. Rejects with
 * the inviter's reason, or with `unavailable`. The error has the name of the refusal in `details.refusal`.
 */
export async function requestJoin(channel: SyncChannel, options: JoinRequestOptions): Promise<JoinGrant> {
  const { genesisHash, proof, recoveryTag, nodeName, addresses, signal } = options;
  const abort = () => channel.abort();
  const cancel = options.clock.after(JOIN_WAIT_MS, abort);
  signal?.addEventListener("abort", abort);
  try {
    signal?.throwIfAborted();
    const request = {
      version: PROTOCOL_VERSION,
      genesisHash,
      secret: new Uint8Array(0),
      ...(proof && { proof }),
      ...(options.sparesInvite === true && { sparesInvite: true }),
      nodeName,
      addresses: [...addresses],
      software: VERSION,
      level: STORE_LEVEL,
      ...(recoveryTag && { recoveryTag }),
      ...(options.phraseTag && { phraseTag: options.phraseTag }),
      ...(options.passkeyClaim && { passkeyClaim: options.passkeyClaim }),
      ...(options.heads?.length && { heads: concatBytes(...options.heads) }),
    };
    const talk = { channel, frames: channel.frames[Symbol.asyncIterator]() };
    for (let skip = 0; ; skip++) {
      const asking = { ...request, ...(skip > 0 && { recoverySkip: skip }) };
      const first = await ask(talk, asking, options);
      if (first.enrol === undefined) return first;
      const enrolment = await signEnrolment(
        { ...first.enrol, genesisId: verifyGenesis(first.genesis, genesisHash).id },
        options,
      );
      if (enrolment === undefined && recoveryTag !== undefined) continue;
      const grant = enrolment && (await ask(talk, { ...asking, enrolment }, options));
      if (grant === undefined || grant.enrol !== undefined)
        throw new LatticeError("unavailable", INVALID_ANSWER);
      return grant;
    }
  } catch (error) {
    signal?.throwIfAborted();
    throw error;
  } finally {
    cancel();
    signal?.removeEventListener("abort", abort);
    // The outcome is known already.
    await channel.close().catch(() => undefined);
  }
}

async function ask(
  { channel, frames }: Talk,
  request: sync.JoinRequest,
  { genesisHash, clock: own }: JoinRequestOptions,
): Promise<JoinGrant> {
  const clock = new PeerClock(own);
  await channel.send(sync.JoinRequest.toBinary({ ...request, timeMs: clock.ownMs }));
  const { reply, timeMs, fault } = await readReply(frames);
  const inviterAheadMs = timeMs === undefined ? undefined : clock.aheadMs(timeMs);
  if (reply.oneofKind === "refused") throw refusal(reply.refused, fault, channel.peer);
  if (reply.oneofKind !== "accepted") throw new LatticeError("unavailable", "the inviter did not answer");
  const { genesisBody: body, genesisSignature: signature, wasMember, enrol, passkeyBox } = reply.accepted;
  verifyGenesis({ body, signature }, genesisHash);
  const peers = reply.accepted.peers.slice(0, ADDRESSES_COUNT_MAX).filter(isAddressBook);
  return {
    genesis: { body, signature },
    peers,
    inviterAheadMs,
    wasMember,
    ...(enrol && { enrol }),
    ...(passkeyBox && { passkeyBox }),
    ...(fault && { fault }),
  };
}

/** Throws `unavailable` if the offer is of no use. */
async function signEnrolment(
  offer: sync.Enrol & { genesisId: IntentionId },
  { enrol }: JoinRequestOptions,
): Promise<sync.Enrolment | undefined> {
  const { end, person } = offer;
  const isValid =
    end !== undefined &&
    person.length === PUBKEY_BYTES &&
    end.grants.length <= 1 &&
    [end.prev, ...end.grants].every(({ length }) => length === ID_BYTES) &&
    end.timestamp < 2n ** 63n &&
    end.prevSeq < 2 ** 52;
  if (enrol === undefined || !isValid) throw new LatticeError("unavailable", INVALID_ANSWER);
  const signed = await enrol(offer);
  return signed && { intentions: signed.map(({ body, signature }) => ({ body, signature: signature! })) };
}

async function readReply(frames: Talk["frames"]): Promise<sync.JoinReply> {
  const { done, value } = await frames.next();
  if (done === true)
    throw new LatticeError("unavailable", "the inviter closed the connection without an answer: try again");
  try {
    return decodeBounded(sync.JoinReply, value, FRAME_FIELD_COUNT_MAX);
  } catch (cause) {
    throw new LatticeError("unavailable", INVALID_ANSWER, { cause });
  }
}

function refusal(refused: sync.Refused, fault: sync.KeeperFault | undefined, peer: PubKey): LatticeError {
  const { code, message } = refused;
  const text = message.slice(0, 500);
  // Another member may have what this keeper lacks.
  if (fault !== undefined) return new LatticeError("unavailable", faultReason(fault, peer, text));
  const name = refusalName(refused);
  const options = name === undefined ? {} : { details: { refusal: name } };
  return new LatticeError(isErrorCode(code) ? code : "permission-denied", text, options);
}

/** Answers one join request. `grant` decides; if it throws, the newcomer is told why. Never rejects. */
export async function serveJoin(
  channel: SyncChannel,
  options: { clock: Clock; grant: (request: sync.JoinRequest) => Promise<JoinGrant> },
): Promise<void> {
  const cancel = options.clock.after(JOIN_WAIT_MS, () => channel.abort());
  try {
    const frames = channel.frames[Symbol.asyncIterator]();
    for (let isOver = false; !isOver;) {
      const { reply, ...rest } = await answer(await readRequest(frames), options.grant);
      await channel.send(
        sync.JoinReply.toBinary({ reply, ...rest, timeMs: new PeerClock(options.clock).ownMs }),
      );
      isOver = reply.oneofKind !== "accepted" || reply.accepted.enrol === undefined;
    }
    // While a channel has a reader, it keeps what the peer sends and waits for it to close.
    await frames.return?.();
    await channel.close();
  } catch {
    // The newcomer is gone, or does not speak the protocol. Its side reports the broken channel.
    channel.abort();
  } finally {
    cancel();
  }
}

async function readRequest(frames: Talk["frames"]): Promise<sync.JoinRequest> {
  const { done, value } = await frames.next();
  if (done !== true) {
    const request = decodeBounded(sync.JoinRequest, value, FRAME_FIELD_COUNT_MAX);
    const isValid =
      request.addresses.length <= ADDRESSES_COUNT_MAX &&
      request.addresses.every(({ length }) => length <= ADDRESS_CHARS_MAX);
    if (isValid) return request;
  }
  throw new LatticeError("invalid-argument", "the newcomer sent no request");
}

async function answer(
  request: sync.JoinRequest,
  grant: (request: sync.JoinRequest) => Promise<JoinGrant>,
): Promise<sync.JoinReply> {
  try {
    if (request.version !== PROTOCOL_VERSION || mustUpdate(request) !== undefined)
      throw new LatticeError("permission-denied", REFUSAL_TEXTS.level, { details: { refusal: "level" } });
    const { genesis, peers, wasMember, enrol, passkeyBox, fault } = await grant(request);
    const accepted = {
      genesisBody: genesis.body,
      genesisSignature: genesis.signature ?? new Uint8Array(0),
      peers: [...peers],
      ...(wasMember === true && { wasMember }),
      ...(enrol && { enrol }),
      ...(passkeyBox && { passkeyBox }),
    };
    return { reply: { oneofKind: "accepted", accepted }, ...(fault && { fault }) };
  } catch (error) {
    const { code, details } = LatticeError.from(error);
    const fault = error instanceof FaultRefusal ? error.fault : undefined;
    // Internal errors are not revealed to the newcomer, nor those about a file.
    const isTheirs =
      details["file"] === undefined &&
      (code.startsWith("invite-") || code === "permission-denied" || code === "resource-exhausted");
    const refused =
      isTheirs || fault
        ? {
            code,
            message: say(reasonOf(error), REFUSAL_WORDING),
            ...(details["refusal"] !== undefined && { name: details["refusal"] }),
          }
        : { code: "unavailable", message: "the inviter cannot admit you now" };
    return { reply: { oneofKind: "refused", refused }, ...(fault && { fault }) };
  }
}
