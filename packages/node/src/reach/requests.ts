/**
 * A small protocol that relays, hole punching and keepers share. The side that opens a channel sends one request.
 * The other side accepts or refuses it with one reply. After that, the channel may carry further frames.
 */
import { LatticeError, type Clock } from "@lattice/model";
import { type Channel, continueChannel } from "@lattice/net";
import { decodeBounded, sync } from "@lattice/proto";
import { refusalName } from "@lattice/sync";
import { REQUEST_WAIT_MS } from "./limits.ts";

const FIELD_COUNT_MAX = 16;
const REASON_CHARS_MAX = 200;

type MessageType<T extends object> = Parameters<typeof decodeBounded<T>>[0];

/**
 * Returns the answer, and the channel for further frames. Aborts the channel and throws `unavailable` unless the peer accepts.
 * If a relay's quota is used up, the error has `details.limit` set to `quota`.
 */
export async function ask(
  channel: Channel,
  request: Uint8Array,
  ports: { clock: Clock; signal: AbortSignal },
): Promise<{ answer: string; rest: Channel }> {
  const abort = (): void => channel.abort();
  ports.signal.addEventListener("abort", abort);
  try {
    await channel.send(request);
    const {
      first: { reply },
      rest,
    } = await readFirst(channel, sync.Reply, ports.clock);
    if (reply.oneofKind === "accepted") return { answer: reply.accepted, rest };
    if (reply.oneofKind !== "refused") throw new LatticeError("unavailable", "it refuses");
    const { message } = reply.refused;
    const options = refusalName(reply.refused) === "quota" ? { details: { limit: "quota" } } : {};
    throw new LatticeError("unavailable", message.slice(0, REASON_CHARS_MAX), options);
  } catch (error) {
    abort();
    throw error;
  } finally {
    ports.signal.removeEventListener("abort", abort);
  }
}

/** Throws `unavailable` if no such message comes in time. */
export async function readFirst<T extends object>(
  channel: Channel,
  type: MessageType<T>,
  clock: Clock,
): Promise<{ first: T; rest: Channel }> {
  const cancel = clock.after(REQUEST_WAIT_MS, () => channel.abort());
  const frames = channel.frames[Symbol.asyncIterator]();
  const next = await frames.next().finally(cancel);
  if (next.done === true) throw new LatticeError("unavailable", "no answer");
  try {
    return {
      first: decodeBounded(type, next.value, FIELD_COUNT_MAX),
      rest: continueChannel(channel, frames),
    };
  } catch (cause) {
    throw new LatticeError("unavailable", "it sent an invalid message", { cause });
  }
}

export function accept(channel: Channel, accepted = ""): Promise<void> {
  return channel.send(sync.Reply.toBinary({ reply: { oneofKind: "accepted", accepted } }));
}

/** Tells the peer why, and closes the channel. Never rejects. */
export async function refuse(channel: Channel, error: unknown, clock: Clock): Promise<void> {
  const { code, message, details } = LatticeError.from(error);
  // The message of a bug, or one about a file of this machine, is not for peers.
  const isPrivate = code === "internal" || details["file"];
  const { refusal: name } = details;
  const refused = {
    code,
    message: isPrivate ? "it cannot help now" : message,
    ...(name !== undefined && { name }),
  };
  // A peer that is gone needs no answer.
  await channel
    .send(sync.Reply.toBinary({ reply: { oneofKind: "refused", refused } }))
    .catch(() => undefined);
  await hangUp(channel, clock);
}

/** Closes a channel, even if the peer never closes its side. */
export function hangUp(channel: Channel, clock: Clock): Promise<void> {
  clock.after(REQUEST_WAIT_MS, () => channel.abort());
  return channel.close();
}
