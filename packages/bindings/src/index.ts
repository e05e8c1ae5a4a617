export { blobOf } from "./blob-of.ts";
export type { Cryptography } from "./cryptography.ts";
export { expoSqlite } from "./expo-sqlite.ts";
export type { KeyStore } from "./identity.ts";
export { nativeDevice, type NativeDevice, type NativeDeviceOptions } from "./native-device.ts";
export type { Sqlite, SqlValue } from "./sqlite/database.ts";
