/** Moves the identity of a page, in the format of `lattice node identity export`, or ends it. */
import { checkArguments, checkOptions, signerFromSeed, toHex } from "@lattice/model";
import { identityText, seedIn } from "./identity-text.ts";
import { borrowing, SITE_RULES, type SiteOptions } from "./site-options.ts";

export interface IdentityOptions extends SiteOptions {
  readonly passphrase?: string | undefined;
}

export interface SignOutOptions extends SiteOptions {
  readonly force?: boolean | undefined;
}

/** The public key of this page, as other members see it. */
export async function publicKey(options: SiteOptions = {}): Promise<string> {
  checkOptions("publicKey", options, SITE_RULES);
  return toHex(signerFromSeed(await seedOf("publicKey", options)).publicKey);
}

/** Returns the identity as text, encrypted if there is a passphrase. Anyone who has it can write as this page. */
export async function exportIdentity(options: IdentityOptions = {}): Promise<string> {
  checkOptions("exportIdentity", options, { ...SITE_RULES, passphrase: "string?" });
  return identityText(await seedOf("exportIdentity", options), options.passphrase);
}

/**
 * Replaces the identity of a page that has no stores, and returns the public key. `join` with the result of
 * `peer link` then brings back a store. Throws `unauthenticated` if the passphrase is wrong or missing.
 */
export async function importIdentity(text: string, options: IdentityOptions = {}): Promise<string> {
  checkArguments(
    "importIdentity",
    [text, options],
    ["the identity: string", { ...SITE_RULES, passphrase: "string?" }],
  );
  const seed = seedIn(text, options.passphrase);
  const how = { signal: options.signal, isWrite: true };
  await borrowing("importIdentity", options, (share) =>
    share.replacingIdentity(share.calls.request("replaceSeed", seed, how)),
  );
  return toHex(signerFromSeed(seed).publicKey);
}

/**
 * Deletes all copies and the identity, in all tabs, so that the next person who joins in this browser is another member. Without
 * `force`, throws `failed-precondition` unless members confirm now that they hold all writes and files.
 */
export async function signOut(options: SignOutOptions = {}): Promise<void> {
  checkOptions("signOut", options, { ...SITE_RULES, force: "boolean?" });
  const { force = false, signal } = options;
  await borrowing("signOut", options, (share) =>
    share.replacingIdentity(share.calls.request("signOut", { force }, { signal, isWrite: true })),
  );
}

function seedOf(caller: string, options: SiteOptions): Promise<Uint8Array> {
  return borrowing(caller, options, ({ calls }) =>
    calls.request("seed", undefined, { signal: options.signal }),
  );
}
