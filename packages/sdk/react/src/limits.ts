/** React has this time to render again after a wait, before the values that it waited for may be unloaded. */
export const RENDER_AGAIN_MS = 1_000;
/** The pause before a missing file is requested again. It doubles each time. */
export const FILE_RETRY_MS = 1_000;
export const FILE_RETRY_MS_MAX = 8_000;
/** An object URL outlives its component by this time, because a new tab or a download may not have read it yet. */
export const REVOKE_MS = 30_000;
/** A provider learns within this time that its team has closed. */
export const REPLACEMENT_MS_MAX = 10_000;
/** Private tables stay open for so long after their last component has gone. */
export const PRIVATE_LINGER_MS = 1_000;
