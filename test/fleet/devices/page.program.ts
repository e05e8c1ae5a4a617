import { defineApp, file, table } from "../../../packages/sdk/app/src/index.ts";
import { deviceCalls } from "../../harness/fleet/device-calls.ts";

Object.assign(globalThis, { calls: deviceCalls({ defineApp, file, table }) });
