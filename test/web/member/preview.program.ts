/** Hands the test an app, and the device of the page. A team that is opened with that device has no preview. */
import { defaultDevice } from "../../../packages/sdk/app/src/devices/page.ts";
import "./app.program.ts";

Object.assign(globalThis, { defaultDevice });
