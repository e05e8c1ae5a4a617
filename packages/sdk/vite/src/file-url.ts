import { posix } from "node:path";

/** The address of a file of the build, as the page at `pagePath` must write it. */
export function fileUrl(file: string, base: string, pagePath: string): string {
  return base === "./" ? posix.relative(posix.dirname(pagePath), `/${file}`) : base + file;
}
