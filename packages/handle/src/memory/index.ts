export type { MemoryDevices } from "./device-group.ts";
export { memoryDevices, type MemoryDevicesOptions } from "./memory-devices.ts";
