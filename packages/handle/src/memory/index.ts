export { memoryDevices } from "./memory-devices.ts";
