/** `lattice.token`: anyone who can read it can use the node over HTTP. */
import { randomBytes } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { decodeText, isOutOfRoom, LatticeError, systemErrorName } from "@lattice/model";
import { replaceFile } from "@lattice/storage";
import { system } from "@lattice/system";

const TOKEN_BYTES = 32;

/**
 * Returns the token, and creates it the first time. Deleting the file revokes it, with all cookies and links.
 */
export function loadWebToken(path: string): string {
  try {
    return existsSync(path) ? readToken(path) : makeToken(path);
  } catch (error) {
    if (error instanceof LatticeError) throw error;
    throw new LatticeError(
      isOutOfRoom(error) ? "disk-full" : "failed-precondition",
      `cannot use the token in ${path}: error ${systemErrorName(error)}`,
      { cause: error },
    );
  }
}

function readToken(path: string): string {
  if (!system.exposureOf(path).isPrivate) {
    throw new LatticeError(
      "failed-precondition",
      `${path} can be read by others: delete it, and the next start creates a new one`,
    );
  }
  const text = (decodeText(readFileSync(path)) ?? "").trim();
  if (/^[\w-]{43,}$/.test(text)) return text;
  throw new LatticeError(
    "corrupt",
    `${path} is not a token: delete it, and the next start creates a new one`,
  );
}

function makeToken(path: string): string {
  const token = randomBytes(TOKEN_BYTES).toString("base64url");
  replaceFile(path, `${token}\n`);
  return token;
}
