export const CHROMIUM = process.env["LATTICE_CHROMIUM"] ?? "/usr/bin/chromium";
