/** Says who owns a file or a pipe, and who may use it. This is the self-relative form of MS-DTYP 2.4.6. */

export interface SecurityDescriptor {
  /** Users and groups are named by their SID, such as "S-1-5-18". */
  readonly owner: string | undefined;
  /** What is allowed on the object itself. Entries that deny something are left out. */
  readonly grants: readonly { readonly sid: string; readonly rights: number }[];
}

export const ALL_RIGHTS = 0x1f01ff;
const EVERYONE = "S-1-1-0";

const HEADER_BYTES = 20;
const OWNER_AT = 4;
const DACL_AT = 16;
/** The size of the start of a list, of an entry and of a SID. */
const START_BYTES = 8;
const DACL_PRESENT = 0x4;
/** The list inherits nothing from the parent directory. */
const DACL_PROTECTED = 0x1000;
const SELF_RELATIVE = 0x8000;
const ACL_REVISION = 2;
/** Plain entries that allow something, and those with a condition. */
const ALLOWING_TYPES: ReadonlySet<number> = new Set([0, 9]);
const TO_FILES_AND_DIRECTORIES = 0x3;
const INHERIT_ONLY = 0x8;

/** Only this user has access. With `isInherited`, that also holds for what is created in a directory. */
export function encodePrivateDescriptor(user: string, { isInherited = false } = {}): Buffer {
  const sid = encodeSid(user);
  const entry = Buffer.alloc(START_BYTES);
  entry.writeUInt8(isInherited ? TO_FILES_AND_DIRECTORIES : 0, 1);
  entry.writeUInt16LE(START_BYTES + sid.length, 2);
  entry.writeUInt32LE(ALL_RIGHTS, 4);
  const list = Buffer.from([ACL_REVISION, 0, 0, 0, 1, 0, 0, 0]);
  list.writeUInt16LE(2 * START_BYTES + sid.length, 2);
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt8(1, 0);
  header.writeUInt16LE(SELF_RELATIVE | DACL_PROTECTED | DACL_PRESENT, 2);
  header.writeUInt32LE(HEADER_BYTES, OWNER_AT);
  header.writeUInt32LE(HEADER_BYTES + sid.length, DACL_AT);
  return Buffer.concat([header, sid, list, entry, sid]);
}

export function decodeDescriptor(bytes: Buffer): SecurityDescriptor {
  const ownerAt = bytes.readUInt32LE(OWNER_AT);
  const listAt = bytes.readUInt32LE(DACL_AT);
  const owner = ownerAt === 0 ? undefined : decodeSid(bytes.subarray(ownerAt));
  // Without a list, as on FAT, everybody may do everything.
  if (listAt === 0) return { owner, grants: [{ sid: EVERYONE, rights: ALL_RIGHTS }] };
  const grants: { sid: string; rights: number }[] = [];
  let entry = bytes.subarray(listAt + START_BYTES);
  for (let left = bytes.readUInt16LE(listAt + 4); left > 0; left--) {
    if (ALLOWING_TYPES.has(entry[0]!) && (entry[1]! & INHERIT_ONLY) === 0)
      grants.push({ sid: decodeSid(entry.subarray(START_BYTES)), rights: entry.readUInt32LE(4) });
    entry = entry.subarray(entry.readUInt16LE(2));
  }
  return { owner, grants };
}

export function decodeSid(bytes: Buffer): string {
  const parts = Array.from({ length: bytes[1]! }, (_, at) => bytes.readUInt32LE(START_BYTES + 4 * at));
  return ["S", bytes[0], bytes.readUIntBE(2, 6), ...parts].join("-");
}

function encodeSid(text: string): Buffer {
  const [revision = 0, authority = 0, ...parts] = text.split("-").slice(1).map(Number);
  const bytes = Buffer.alloc(START_BYTES + 4 * parts.length);
  bytes.set([revision, parts.length]);
  bytes.writeUIntBE(authority, 2, 6);
  parts.forEach((part, at) => bytes.writeUInt32LE(part, START_BYTES + 4 * at));
  return bytes;
}
