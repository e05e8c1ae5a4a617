/** Shows the link of a notification in this page, if possible without loading the page again. */
import { withTeam } from "../devices/team-address.ts";
import { LINK_RENDER_MS } from "./limits.ts";

/** The service worker sends it with a port, on which the page answers that it follows the link. */
export interface LinkMessage {
  readonly latticeLink?: string;
}

/** `openTeams` has the ids of the teams that this page has open. */
export function followLink(url: string, openTeams: readonly string[]): void {
  const team = openTeams.find((id) => withTeam(url, id) === url);
  // Not every app can switch teams while it runs. The page saves its typing when it ends.
  if (team === undefined) return location.assign(url);
  if (withTeam(location.href, team) === url) return;
  // A router that uses the fragment hears only of a real navigation, which does not load the page in this case.
  if (url.includes("#") && url.split("#", 1)[0] === location.href.split("#", 1)[0])
    return location.assign(url);

  const changed = new Set<Node>();
  const observer = observeDocument((node) => changed.add(node));
  history.pushState(null, "", url);
  dispatchEvent(new PopStateEvent("popstate"));
  // Only a router can have changed the document during the event.
  if (observer.takeRecords().length > 0) return observer.disconnect();
  setTimeout(() => {
    observer.disconnect();
    reloadUnlessRendered(url, changed);
  }, LINK_RENDER_MS);
}

/**
 * An app without a router ignores `popstate`, and would show its old content under the new address. A node that goes on
 * changing, such as a clock, is not the work of a router.
 */
function reloadUnlessRendered(url: string, changed: Set<Node>): void {
  const observer = observeDocument((node) => changed.delete(node));
  const decide = (): void => {
    observer.disconnect();
    if (changed.size === 0 && location.href === url) location.reload();
  };
  setTimeout(decide, changed.size === 0 ? 0 : LINK_RENDER_MS);
}

function observeDocument(onChange: (node: Node) => void): MutationObserver {
  const observer = new MutationObserver((records) => records.forEach(({ target }) => onChange(target)));
  observer.observe(document, { subtree: true, childList: true, attributes: true, characterData: true });
  return observer;
}
