/**
 * All that is needed to open a team, besides its store: the device, and the checked schema of the app. `defineApp`
 * makes these options for each call such as `join`, and `openTeam` takes them. They are internal, and no app sees them.
 */
import type { Device } from "@lattice/handle";
import type { StandardSchemaV1 } from "@standard-schema/spec";
import type { TeamCircles } from "./circles/circle-types.ts";
import type { PreviewPlace } from "./preview/saved-preview.ts";
import type { TableSchema } from "./schema/table-schema.ts";
import type { TeamParts } from "./team-parts.ts";
import type { AppSchema } from "./team.ts";

/** The place of the previews, and how a platform differs from a page. */
export interface Previews extends PreviewPlace {
  /** How long the node waits, so that the app can show the preview first. Default: `PREVIEW_HEAD_START_MS`. */
  readonly headStartMs?: number;
  /** Whether a team that cannot be opened after its preview fails with the cause. Default: it fails with `closed`. */
  readonly failsWithCause?: boolean;
  /** Saves the previews of an open team. Default: `keepPreview`, with `write`. */
  readonly keep?: (parts: TeamParts) => void;
}

export interface TeamOptions {
  readonly device: Device;
  /** One for each table of the app. */
  readonly schemas: readonly TableSchema[];
  /** The schema of the state that members show each other while they are online. */
  readonly presence: StandardSchemaV1 | undefined;
  /** How long a new team keeps its writes before a snapshot replaces them. */
  readonly window: AppSchema["window"];
  /** Gets a new token from the app, if the keeper has lost the team. */
  readonly keeperToken?: AppSchema["keeperToken"];
  /** Cancels the opening only. */
  readonly signal: AbortSignal | undefined;
  /** Where the team's last rows are saved, to show them at once at the next start. Undefined for an app's own device. */
  readonly previews: Previews | undefined;
  /** Set if the device's role is that of its last run, and the first write waits for a sync. */
  readonly mayHaveNewRole?: boolean;
  /** Set for an app with store types of its own. It adds their stores to the team. */
  readonly addStores?: ((parts: TeamParts) => Promise<void>) | undefined;
  /** Set for an app with `circleTables`. It returns the team's calls about circles. */
  readonly addCircles?: ((parts: TeamParts, options: TeamOptions) => TeamCircles) | undefined;
  /** Whether the app gives each person an account, which lists their teams. `team.copy` then adds the copy to it. */
  readonly isForAccount?: boolean;
}
