import { shownText } from "../text/shown-text.ts";

/** The node words its concerns for the command line too, where a device is a node. */
export function concernText(text: string): string {
  return shownText(text).replace(/\b(this|the) node\b/g, "$1 device");
}
