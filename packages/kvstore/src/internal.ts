/** The registers, for `core:rows`, and the name of the type, for pages. This entry is not published and promises nothing. */
export { HEAD_COUNT_MAX } from "./limits.ts";
export type { Head } from "./registers/head.ts";
export { obsoleteRegisterRows } from "./registers/obsolete-rows.ts";
export { rangeRegisters, readHeads, readRegister, type Register } from "./registers/read-registers.ts";
export { registerIndexes } from "./registers/register-indexes.ts";
export { openRegisters, readRegisters, registerTables } from "./registers/register-tables.ts";
export { applyCutWrite, applyWrite, refusalOfWrite } from "./registers/registers.ts";
export { KVSTORE_TYPE } from "./type-name.ts";
