const UNITS = ["B", "KiB", "MiB", "GiB", "TiB"];

/** Formats a size for people: "1.5 MiB". */
export function sizeText(bytes: number | bigint): string {
  let size = Number(bytes);
  let unit = 0;
  for (; size >= 1024 && unit < UNITS.length - 1; unit++) size /= 1024;
  return `${unit === 0 ? size : size.toFixed(1)} ${UNITS[unit]}`;
}
