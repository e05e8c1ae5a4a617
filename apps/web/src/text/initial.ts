/** Returns the first letter or digit of a name, or "?" if it has none. */
export function initialOf(name: string): string {
  return /[\p{L}\p{N}]\p{M}?/u.exec(name.toUpperCase())?.[0] ?? "?";
}
