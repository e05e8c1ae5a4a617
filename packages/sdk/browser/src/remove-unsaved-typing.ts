/**
 * Removes the typing that an app's closed pages have left in `localStorage` for an identity, given by its public key.
 * After a sign-out nobody would write it, and the next user of the browser could read it.
 */
export function removeUnsavedTyping(publicKey: string): void {
  try {
    for (const key of Object.keys(localStorage))
      if (key.startsWith("lattice:unsaved:") && key.includes(publicKey)) localStorage.removeItem(key);
  } catch {
    // The storage is blocked, or this is a worker. Then nothing could have saved any.
  }
}
