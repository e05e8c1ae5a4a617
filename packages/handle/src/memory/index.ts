export { memoryDevices, type MemoryDevices, type MemoryDevicesOptions } from "./memory-devices.ts";
