/** The node's side of a handle. */
export { Answers, type Handler } from "../remote/answers.ts";
export { withFirstCreations } from "../remote/first-creations.ts";
export { findStore, infoOf } from "./find-store.ts";
export { forgetAll } from "./forget.ts";
export { handlersOf } from "./handlers.ts";
export { DEVICE_WORDS, type Host, type Words } from "./host.ts";
export { isUntouched } from "./is-untouched.ts";
export { membershipOf, withRemoval } from "./join-once.ts";
export { LocalDevice, type Attached, type DraftPreview, type Home, type Running } from "./local-device.ts";
export { lacksOne } from "./read-chunk.ts";
export { fetchData } from "./team-data.ts";
export { StartGate } from "./waits/start-gate.ts";
export { createRoot, joinWithPhrase, usePhrase } from "./with-phrase.ts";
export { abortError } from "@lattice/rpc/calling";
export { withCurrentMembers } from "./waits/with-current-members.ts";
