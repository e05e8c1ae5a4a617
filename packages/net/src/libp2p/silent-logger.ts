import type { ComponentLogger, Logger } from "@libp2p/interface";

const nothing = (): void => undefined;
const SILENT: Logger = Object.assign(() => undefined, {
  error: nothing,
  trace: nothing,
  enabled: false,
  newScope: () => SILENT,
});

export const SILENT_LOGGER: ComponentLogger = { forComponent: () => SILENT };
