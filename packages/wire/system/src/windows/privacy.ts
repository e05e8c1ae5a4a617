/** Windows ignores modes. A new file gets the access list of its directory, unless its creator gives it one. */
import { existsSync, openSync, statSync } from "node:fs";
import { nodeFlags } from "../open-flags.ts";
import type { Exposure, System } from "../system.ts";
import { assertRemovable } from "./disks.ts";
import { quote } from "./quote.ts";
import {
  decodeDescriptor,
  decodeSid,
  encodePrivateDescriptor,
  type SecurityDescriptor,
} from "./security-descriptor.ts";
import { callWindows, checked, closeHandle, createDirectory, createFile, withHandle } from "./win32.ts";

const READ_CONTROL = 0x20000;
const WRITE_DAC = 0x40000;
const WRITE_OWNER = 0x80000;
/** To write or append data, or to give oneself that right. The last are the generic rights for everything and for writing. */
const WRITING = 0x6 | WRITE_DAC | WRITE_OWNER | 0x50000000;
const READING = 0x1 | 0x80000000;
const OWNER_AND_LIST = 0x5;
/** A list has up to 64 KiB. */
const DESCRIPTOR_BYTES_MAX = 66 << 10;
/** The system, administrators, stand-ins for the owner, and the rights of sandboxed apps, which also need those of their user. */
const HARMLESS = /^S-1-(5-18|5-32-544|3-0|3-4|15-.*)$/;

let user: string | undefined;

export function makePrivateDirectory(path: string): void {
  createDirectory(path, encodePrivateDescriptor(currentUser(), { isInherited: true }));
}

export const openPrivate: System["openPrivate"] = (path, flags) => {
  assertRemovable(path);
  try {
    if (flags === "wx" || !existsSync(path)) createFile(path, encodePrivateDescriptor(currentUser()));
  } catch (error) {
    if (flags === "wx" || (error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
  }
  return openSync(path, flags === "wx" ? "r+" : nodeFlags(flags));
};

export function exposureOf(path: string): Exposure {
  const { owner, grants } = descriptorOf(path);
  const isOther = (sid: string): boolean => sid !== currentUser() && !HARMLESS.test(sid);
  const allowed = (wanted: number): string[] => [
    ...new Set(grants.flatMap(({ sid, rights }) => (isOther(sid) && (rights & wanted) !== 0 ? sid : []))),
  ];
  const others = allowed(READING | WRITING);
  const own = `*${currentUser()}:${statSync(path).isDirectory() ? "(OI)(CI)" : ""}F`;
  const removals = others.map((sid) => ` /remove:g *${sid}`).join("");
  return {
    isPrivate: others.length === 0,
    isWritable: allowed(WRITING).length > 0 || (owner !== undefined && isOther(owner)),
    rights: `open to ${others.join(", ") || "this user"}`,
    remedy: `icacls ${quote(path)} /inheritance:r /grant:r "${own}"${removals}`,
  };
}

/** Only an administrator can give something to another user. */
export function isOwn(path: string): boolean {
  return descriptorOf(path).owner === currentUser();
}

/** Sets the owner too, because what an administrator creates belongs to that group. */
export function makePrivate(path: string): void {
  const set = "int SetKernelObjectSecurity(intptr_t handle, uint32_t parts, void *descriptor)";
  const descriptor = encodePrivateDescriptor(currentUser());
  withHandle(path, READ_CONTROL | WRITE_DAC | WRITE_OWNER, (handle) =>
    checked(`${path} cannot be protected`, () =>
      callWindows("advapi32.dll", set, handle, OWNER_AND_LIST, descriptor),
    ),
  );
}

export function descriptorOf(path: string): SecurityDescriptor {
  const get =
    "int GetKernelObjectSecurity(intptr_t handle, uint32_t parts, void *into, uint32_t bytes, void *needed)";
  const into = Buffer.alloc(DESCRIPTOR_BYTES_MAX);
  withHandle(path, READ_CONTROL, (handle) =>
    checked(`the rights to ${path} cannot be read`, () =>
      callWindows("advapi32.dll", get, handle, OWNER_AND_LIST, into, into.length, Buffer.alloc(4)),
    ),
  );
  return decodeDescriptor(into);
}

export function currentUser(): string {
  if (user !== undefined) return user;
  const CURRENT_PROCESS = -1;
  const TOKEN_QUERY = 8;
  const TOKEN_USER = 1;
  const SID_AT = 16;
  const open = "int OpenProcessToken(intptr_t process, uint32_t rights, void *token)";
  const get = "int GetTokenInformation(intptr_t token, int kind, void *into, uint32_t bytes, void *needed)";
  const token = new BigInt64Array(1);
  const into = Buffer.alloc(256);
  const what = "the user of this process is unknown";
  checked(what, () => callWindows("advapi32.dll", open, CURRENT_PROCESS, TOKEN_QUERY, token));
  try {
    checked(what, () =>
      callWindows("advapi32.dll", get, token[0], TOKEN_USER, into, into.length, Buffer.alloc(4)),
    );
  } finally {
    closeHandle(token[0]!);
  }
  // The SID follows a pointer to it and its attributes.
  return (user = decodeSid(into.subarray(SID_AT)));
}
