/**
 * Finds the address to which invites and links for other devices lead by default: the page that makes them.
 * Without one, as in Node, they are plain texts that the user must paste.
 */

/**
 * Returns the bare address, without the query and the fragment. A link adds the invite as its fragment. Undefined
 * outside a page, and in one that others cannot open, such as a `file:` page. The test is for `document`, because a
 * worker has a `location` too, which is that of its script.
 */
export function pageAddress(): string | undefined {
  const isWebPage = "document" in globalThis && /^https?:/.test(location.href);
  return isWebPage ? location.origin + location.pathname : undefined;
}
