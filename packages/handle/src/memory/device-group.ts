import type { Device } from "../device.ts";

/** A device is named by itself or by its name. */
export interface MemoryDevices extends AsyncDisposable {
  /** In the order of their names. Each is online while it has an open handle, and keeps its data in between. */
  readonly devices: Device[];
  /** Cuts the connection between two devices, or between one and all others. */
  readonly part: (a: Device | string, b?: Device | string) => void;
  /** Undoes `part` for two devices, for one, or for all. They dial each other at once. */
  readonly join: (a?: Device | string, b?: Device | string) => void;
  /** Resolves when all devices that can reach each other have the same writes and files, and know it. */
  readonly settled: () => Promise<void>;
  /** Closes all handles. */
  readonly close: () => Promise<void>;
}
