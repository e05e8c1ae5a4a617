/** Invites in links: `https://example.org/notes#lattice1…`. Browsers do not send what follows `#` to any server. */
import { LatticeError } from "@lattice/model/errors";
import { tokenInLink } from "@lattice/model/internal/pasted";

export function inviteIn(link: string): string | undefined {
  return tokenInLink(link, ["invite", "link"]);
}

/** Returns the start of a link to a page, which an invite completes. */
export function linkStart(page: string): string {
  const url = URL.canParse(page) ? new URL(page) : undefined;
  if (url === undefined || !/^https?:$/.test(url.protocol))
    throw new LatticeError(
      "invalid-argument",
      `page must be an address such as https://example.org/notes, not "${page}"`,
    );
  url.hash = "";
  return `${url.href}#`;
}
