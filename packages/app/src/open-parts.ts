/** The teams that are open in this program. They may hold edits that their node does not have yet. */
import type { TeamParts } from "./team-parts.ts";

export const openParts = new Set<TeamParts>();
