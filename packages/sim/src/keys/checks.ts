/** The rules of simulate-keys.ts that hold during a plan. */
import { decodeOps } from "@lattice/kernel";
import { HeldKeys, keyIdIn, offerIn } from "@lattice/keyring";
import { equalBytes } from "@lattice/model";
import type { Key } from "../people/cast.ts";
import type { Write } from "../people/chronicle.ts";
import { Violation } from "../violation.ts";
import { KEEPER, recipientFor, type Circle } from "./circle.ts";
import type { Holder } from "./holder.ts";

export function payloadOf({ intention }: Write): Uint8Array {
  const op = decodeOps(intention)?.op;
  return op?.oneofKind === "app" ? op.app.payload : new Uint8Array(0);
}

/** Rules 1 and 2, for a write that an honest device has just made. */
export function checkSecret(circle: Circle, { key, site }: Holder, write: Write): void {
  const id = keyIdIn(payloadOf(write));
  if (id === undefined) throw new Violation("plain", `${key.name} has written plain text`);
  if (circle.hostileKeys.some((each) => each.isWrong && equalBytes(each.key.id, id)))
    throw new Violation("wraps", `${key.name} writes with a key that has wrong wraps`);
  const { cast } = circle;
  if (
    !cast.keys.some(({ isHostile }) => isHostile) ||
    circle.presentAt(site).some(({ isHostile }) => isHostile)
  )
    return;
  // Another device may know more, such as a readmission, and has then passed the key on by right.
  const known = circle.memberOpsAt(site);
  const isLetIn = circle.honestKeys.some(
    ({ present, memberOps }) => present.some(({ isHostile }) => isHostile) && memberOps.isSupersetOf(known),
  );
  if (isLetIn) return;
  if (keysOfAttackers(circle).get(id) !== undefined)
    throw new Violation("secret", `attackers open a write of ${key.name}, whose site has removed them all`);
  cast.trace.count("writes that attackers cannot open");
}

/** Rule 3. Nobody else needs to be online. */
export function checkNewcomer(circle: Circle, { key, site, cipher }: Holder, by: Key): void {
  const due = circle.honestKeys.filter(({ id, present }) => site.root.log.has(id) && present.includes(by));
  // Attackers can give an invite that they hold another kind or person.
  if (by.isHostile || due.length === 0) return;
  if (due.some(({ held }) => held.some((id) => cipher.keyring.get(id) === undefined)))
    throw new Violation("newcomer", `${key.name} lacks a key that was passed on to ${by.name}`);
  circle.cast.trace.count("newcomers that read with only the keeper");
}

/** They have every op, the identities that they hold, the keeper's, and the memory of stolen devices. */
function keysOfAttackers(circle: Circle): HeldKeys {
  const { cast } = circle;
  const held = new HeldKeys(circle.root, [KEEPER]);
  for (const { intention } of cast.chronicle.all().reverse()) {
    const ops = decodeOps(intention)?.op;
    const offer =
      ops?.oneofKind === "system" ? offerIn({ ...intention, op: ops.system }, () => ops.system) : undefined;
    if (offer !== undefined) held.add(offer);
  }
  for (const { key } of circle.hostileKeys) held.hold(key);
  for (const { key, cipher } of circle.holders())
    if (key.isHostile) for (const each of cipher.keyring.all()) held.hold(each);
  for (const key of cast.keys) if (key.isHostile) held.openWith(recipientFor(key));
  return held;
}
