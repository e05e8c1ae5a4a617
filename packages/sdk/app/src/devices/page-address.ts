/**
 * Finds the address to which invites and links for other devices lead by default: the page that makes them.
 * Without one, as in Node, they are plain texts that the user must paste.
 */

/**
 * Leaves out the query and the fragment. Undefined outside a page, and in one that others cannot open, such as a
 * `file:` page.
 */
export function pageAddress(): string | undefined {
  const isWebPage = "document" in globalThis && /^https?:/.test(location.href);
  return isWebPage ? location.origin + location.pathname : undefined;
}
