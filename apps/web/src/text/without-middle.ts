/** Shortens a key or an id. It keeps both ends, because similar ones differ at either. */
export function withoutMiddle(text: string, { start, end }: { start: number; end: number }): string {
  const characters = Array.from(text);
  if (characters.length <= start + end + 1) return text;
  return [...characters.slice(0, start), "…", ...characters.slice(-end)].join("");
}
