/**
 * Finds the URL of the current page. By default, an invite for a person or a new device is a URL that opens the page
 * which has made it. If there is no such page, as in Node, the invite is a plain text that the user must paste.
 */

/**
 * Returns the bare address, without the query and the fragment. The caller adds the invite as a fragment. Undefined
 * outside a page, and in one that others cannot open, such as a `file:` page. The test is for `document`, because a
 * worker has a `location` too, which is that of its script.
 */
export function pageAddress(): string | undefined {
  const isWebPage = "document" in globalThis && /^https?:/.test(location.href);
  return isWebPage ? location.origin + location.pathname : undefined;
}
