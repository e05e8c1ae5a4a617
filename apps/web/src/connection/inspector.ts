/** `@lattice/vite` serves this page as the inspector of an app. Its node is then the member in the app's tab. */
import type { Caller } from "@lattice/rpc/calling";

export const { appCaller } = globalThis as { appCaller?: Caller };

/** The inspector hides what needs a process, and leaves teams, invites and the account to the app. */
export const IS_INSPECTOR = appCaller !== undefined;

/** Comes before each path in the address bar. */
export const BASE = IS_INSPECTOR ? "/__lattice" : "";
