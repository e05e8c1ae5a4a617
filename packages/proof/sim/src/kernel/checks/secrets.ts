/** The rules for the keys of an encrypted child. */
import { decodeOps } from "@lattice/kernel";
import { HeldKeys, keyIdIn, offerIn } from "@lattice/keyring";
import { bytesKey, equalBytes, utf8 } from "@lattice/model";
import { keyInviteId, KeyKind } from "@lattice/systemstore";
import { Violation } from "../../violation.ts";
import type { Cast } from "../cast.ts";
import { newKey, type Key } from "../key.ts";
import { memberOpsAt, recipientFor } from "../keyrings.ts";
import type { Site } from "../site.ts";

/** Rules 17, 18 and 22, for what the seated device has just encrypted. */
export function checkSecret(cast: Cast, site: Site, sealed: Uint8Array): void {
  const { keyrings } = cast;
  const { device, root } = site;
  const id = keyIdIn(sealed);
  if (id === undefined || hasPlainText([sealed]))
    throw new Violation("plain", `${device.name} has written plain text`);
  if (keyrings.hostile.some(({ key, isWrong }) => isWrong && equalBytes(key.id, id)))
    throw new Violation("wraps", `${device.name} writes with a key that has wrong wraps`);
  const hasExpired = ({ publicKey }: Key): boolean =>
    root.system.kindOf(publicKey) === KeyKind.INVITE &&
    root.system.invite(keyInviteId(publicKey))!.expiresMs < cast.clock.now();
  const inside = keyrings.presentAt(site).filter(({ isHostile }) => isHostile);
  if (cast.hostile().length === 0 || !inside.every(hasExpired)) return;
  // Another device may know more, such as a readmission, and has then passed the key on by right.
  const known = new Set(memberOpsAt(site).map(bytesKey));
  const isLetIn = keyrings.made.some(
    ({ present, memberOps }) =>
      present.some((key) => key.isHostile && !inside.includes(key)) && memberOps.isSupersetOf(known),
  );
  if (isLetIn) return;
  if (keysOfAttackers(cast, site).get(id) === undefined)
    return cast.count("writes that attackers cannot open");
  // At level 3, an expired invite gets the keys until it is closed, or an admin's node has migrated the store.
  if (inside.length > 0) return cast.count("writes that an expired invite opens");
  throw new Violation("secret", `attackers open a write of ${device.name}, whose site has removed them all`);
}

export function checkSnapshotSecret(cast: Cast, site: Site): void {
  const snapshot = site.child.history.snapshot!;
  const parts = snapshot.manifest.parts.map(({ table }, at) => ({ table, bytes: snapshot.part(at + 1) }));
  if (hasPlainText(parts.map(({ bytes }) => bytes)))
    throw new Violation("plain", "a snapshot has plain text");
  const secret = parts.findLast(({ table }) => table.startsWith("app/"));
  if (secret !== undefined) checkSecret(cast, site, secret.bytes);
}

/** Rule 19, for the device's own identity, or the invite or recovery key of a newcomer. Nobody else needs to be online. */
export function checkKeysFor(cast: Cast, device: Key, identity: Key): void {
  const { root } = cast.siteOf(device);
  const due = cast.keyrings.made.filter(
    ({ write, present }) => root.log.has(write.intention.id) && present.includes(identity),
  );
  // Attackers can give an invite that they hold another kind or person.
  if (identity.isHostile || due.length === 0) return;
  const { keyring } = cast.keyrings.of(device);
  if (due.some(({ held }) => held.some(({ id }) => keyring.get(id) === undefined)))
    throw new Violation("missing key", `${device.name} lacks a key that was passed on to ${identity.name}`);
  if (identity !== device) cast.count("newcomers that read with only the keeper");
}

/** Rules 19, 20 and 22, when all devices are at one site and no key is due. */
export function checkKeysInTheEnd(cast: Cast, { root }: Site): void {
  const { keyrings, chronicle } = cast;
  const [first, ...others] = cast.users();
  for (const user of cast.users()) checkKeysFor(cast, user, user);
  const apart = others.find((other) => !haveSameKeys(cast, first!, other));
  if (apart !== undefined)
    throw new Violation("keys", `${first!.name} and ${apart.name} hold different keys`);
  // The only copy of a key's op may have been on a disk that was lost. Nodes report such a write as locked.
  const ops = Buffer.concat(chronicle.heldBy(root).map(({ signed }) => signed.body));
  const isLost = (sealed: Uint8Array): boolean => !ops.includes(Buffer.from(keyIdIn(sealed)!));
  const authors = new Set(cast.users().map(({ id }) => id));
  for (const { name, author, payload, intention } of chronicle.inChild)
    if (payload && authors.has(author) && !keyrings.of(first!).open(payload, intention) && !isLost(payload))
      throw new Violation("locked", `${first!.name} cannot read ${name}, which a member has written`);
  const keys = keyrings.made.flatMap(({ held }) => held.map(({ bytes }) => bytes));
  const honest = chronicle.all.filter(({ payload, change }) => payload === undefined || change !== undefined);
  if (
    hasPlainText(
      honest.map(({ signed }) => signed.body),
      keys,
    )
  )
    throw new Violation("plain", "the keeper sees a key, a name or a value");
}

export function haveSameKeys(cast: Cast, ...devices: [Key, Key]): boolean {
  const [a, b] = devices.map(
    (key) =>
      new Set(
        cast
          .cipherOf(key)
          ?.keyring.all()
          .map(({ id }) => bytesKey(id)),
      ),
  );
  return a!.symmetricDifference(b!).size === 0;
}

function hasPlainText(bytes: readonly Uint8Array[], keys: readonly Uint8Array[] = []): boolean {
  const all = Buffer.concat(bytes);
  return [utf8("<secret "), utf8("<name "), ...keys].some((secret) => all.includes(Buffer.from(secret)));
}

/** They have every op, the identities that they hold, the keeper's, and the memory of stolen devices. */
function keysOfAttackers(cast: Cast, { root }: Site): HeldKeys {
  const held = new HeldKeys(root.genesisHash, [recipientFor(newKey("keeper"))]);
  for (const { intention } of cast.chronicle.all.toReversed()) {
    const ops = decodeOps(intention)?.op;
    const offer =
      ops?.oneofKind === "system" ? offerIn({ ...intention, op: ops.system }, () => ops.system) : undefined;
    if (offer !== undefined) held.add(offer);
  }
  for (const { key } of cast.keyrings.hostile) held.hold(key);
  for (const key of cast.hostile()) {
    for (const each of cast.keyrings.borrowed.get(key) ?? []) held.hold(each);
    held.openWith(recipientFor(key));
  }
  return held;
}
