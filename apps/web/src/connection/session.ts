/** Signs in and out. The node exchanges a token, link or pairing code for a cookie that scripts cannot read. */
import { LatticeError } from "@lattice/model/errors";
import { unwrap } from "@lattice/model/internal/pasted";
import { forgetUsedLink } from "./arrival.ts";

const SESSION = "/api/session";
const HTTP_UNAUTHORIZED = 401;

/** Takes the token or a login link. Throws `unauthenticated` if it is wrong. */
export async function signIn(text: string): Promise<void> {
  const code = /[?&]token=([\w-]+)/.exec(text)?.[1];
  if (code !== undefined)
    return await send(`/?token=${code}`, {}, "this link was already used or has expired: get a new one");
  const token = unwrap(text);
  // `fetch` refuses other characters in a header.
  if (!/^[ -~]+$/.test(token)) throw new LatticeError("unauthenticated", "wrong token");
  await send(SESSION, { method: "POST", headers: { authorization: `Bearer ${token}` } }, "wrong token");
}

/** Throws `unauthenticated` if the code is wrong. */
export async function pair(form: { code: string; name: string }): Promise<void> {
  await send(SESSION, { method: "POST", body: new URLSearchParams(form) });
}

/** On another device, this ends its pairing. */
export async function signOut(): Promise<void> {
  forgetUsedLink();
  await send(SESSION, { method: "DELETE" });
}

/** Returns the command that prints a link to this node, or an empty text if the node names none. */
export async function linkCommand(): Promise<string> {
  const { headers } = await fetch(SESSION);
  return decodeURIComponent(headers.get("lattice-link-command") ?? "");
}

async function send(path: string, request: RequestInit, refusal?: string): Promise<void> {
  const response = await fetch(path, request).catch((cause: unknown) => {
    throw new LatticeError("unavailable", "the node is unreachable", { cause });
  });
  if (response.ok) return;
  // If the answer is not from the node, its status is all that can be shown.
  const { detail } = (await response.json().catch(() => ({}))) as { detail?: string };
  const text = detail ?? `the node answered with status ${response.status}`;
  if (response.status === HTTP_UNAUTHORIZED) throw new LatticeError("unauthenticated", refusal ?? text);
  throw new LatticeError("failed-precondition", text);
}
