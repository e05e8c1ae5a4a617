/** Says where the page of a node is. A link signs its reader in, so only a terminal gets one: other output ends up in logs. */
import { system } from "@lattice/system";
import type { Invocation } from "../line/invocation.ts";
import type { RunningNode } from "../node-access.ts";
import type { World } from "../world.ts";

type Web = NonNullable<RunningNode["web"]>;

export function webLine(web: Web, stream: World["output"], invocation: Invocation): string {
  const line = `lattice: web ${webAddress(web, stream)}`;
  if (stream.isTTY === true) return line;
  const data = invocation.hasOwnDataDirectory ? ` --data ${system.quote(invocation.dataDirectory)}` : "";
  return `${line} (for a link that signs you in, run: lattice node link${data})`;
}

export function webAddress(web: Web, stream: World["output"]): string {
  return stream.isTTY === true ? web.link() : web.url;
}
