/** A node speaks HTTPS only to other devices. */
export function isOtherDevice(): boolean {
  return location.protocol === "https:";
}
