const BROWSERS = { Firefox: /Firefox|FxiOS/, Edge: /Edg/, Chrome: /Chrom|CriOS/, Safari: /Safari/ };
const SYSTEMS = {
  iPhone: /iPhone/,
  iPad: /iPad/,
  ChromeOS: /CrOS/,
  Android: /Android/,
  Windows: /Windows/,
  Mac: /Mac/,
  Linux: /Linux/,
};

function firstIn(patterns: Record<string, RegExp>): string | undefined {
  return Object.keys(patterns).find((name) => patterns[name].test(navigator.userAgent));
}

const isInstalled = matchMedia("(display-mode: standalone)").matches;

/** Users tell their devices apart by this. */
export const DEVICE_NAME = `${isInstalled ? "App" : (firstIn(BROWSERS) ?? "A browser")} on ${firstIn(SYSTEMS) ?? "a device"}`;

/** Safari deletes the data of an unused site, unless that is installed. All browsers on an iPhone are built on it. */
export const IS_SAFARI_TAB = !isInstalled && /^Safari|iPhone|iPad/.test(DEVICE_NAME);

/** Some browsers offer this soon after the page has loaded. It works once. */
export const installation: { offer?: Event & { prompt?: () => Promise<unknown> } } = {};
addEventListener("beforeinstallprompt", (event) => (installation.offer = event));
