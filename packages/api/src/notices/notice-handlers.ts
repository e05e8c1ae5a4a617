/** Implements `Notify` and `WatchNotices` of `StoreService` (notices.md). Pages run it too, so it imports messages only as types. */
import type { Store } from "@lattice/kernel";
import { fromHex, LatticeError, type PubKey } from "@lattice/model";
import type { NodeCore } from "@lattice/node";
import { NoticeSender, NoticeWatcher, ROWS_TYPE } from "@lattice/node/internal/notices";
import type { daemon } from "@lattice/proto";
import type { SystemState } from "@lattice/systemstore";
import { findDevices, memberLabel, namedIn } from "../members/find-member.ts";
import { openData } from "../teams/resolve-team.ts";

export async function notify(node: NodeCore, request: daemon.NotifyRequest): Promise<daemon.NotifyReply> {
  const { to, title, body, url, tag } = request;
  const text = { title, body: body || undefined, url: url || undefined, tag: tag || undefined };
  await node.whenReopened(request.store);
  const store = carrierOf(node, request.store);
  const members = node.membersOf(store);
  const keys = to.map((word) => findRecipient(word, members));

  const { id, skipped } = await node.service(NoticeSender).send(store, keys, text);
  const warningOf = (person: PubKey): string =>
    members.standingOf(person) === undefined
      ? `${personLabel(members, person)} is not known here as a member, and gets no notice`
      : `${personLabel(members, person)} has no device in the team, and gets no notice`;
  return { id, warnings: skipped.map(warningOf) };
}

export async function* watchNotices(
  node: NodeCore,
  request: daemon.WatchNoticesRequest,
  signal: AbortSignal,
): AsyncGenerator<daemon.Notice, void> {
  const sinceMs = Math.min(Number(request.sinceMs) || Infinity, node.nowMs);
  await node.whenReopened(request.store);
  const store = carrierOf(node, request.store);
  for await (const { id, author, writtenMs, text } of node
    .service(NoticeWatcher)
    .watch(store, { sinceMs, signal })) {
    const members = node.membersOf(node.entryOf(store).store ?? store);
    yield {
      id,
      fromPerson: members.personOf(author),
      fromName: personLabel(members, author),
      fromDevice: author,
      title: text.title,
      body: text.body ?? "",
      url: text.url ?? "",
      tag: text.tag ?? "",
      writtenMs: BigInt(writtenMs),
    };
  }
}

/** A notice is a write of the store with the tables, because apps listen there. */
function carrierOf(node: NodeCore, name: string): Store {
  const store = openData(node, name);
  const { type } = store.type;
  // The store type gets the empty op of a notice. Only this type is known to ignore it.
  if (type === ROWS_TYPE) return store;
  throw new LatticeError(
    "failed-precondition",
    `only a store with tables has notices, and this is a ${type}: name a team or a store of the type ${ROWS_TYPE}`,
  );
}

/** Returns a key of the person. A name means a former member only if no present one has it. */
function findRecipient(word: string, members: SystemState): PubKey {
  // A whole id need not be in a list of members. It may be the key of a phrase, or of a member whose admission has not arrived.
  if (/^[\da-f]{64}$/i.test(word)) return fromHex(word.toLowerCase()) as PubKey;

  const present = namedIn(members, members.members());
  const isTaken = present.some(({ name, personName, fullName }) =>
    [name, personName, fullName].includes(word),
  );
  const devices = isTaken ? present : [...present, ...namedIn(members, members.formerMembers())];
  return findDevices(word, devices, "notify")[0].person;
}

function personLabel(members: SystemState, key: PubKey): string {
  return memberLabel({ name: members.personName(key), key: members.personOf(key) });
}
