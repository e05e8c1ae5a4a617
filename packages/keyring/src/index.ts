export { basisOf, isAboutMembers, recipientsOf } from "./audience.ts";
export { HeldKeys } from "./held-keys.ts";
export { keyIn, toSystemOp } from "./key-op.ts";
export { markKeysOf } from "./mark-keys.ts";
export { offerIn } from "./offer.ts";
export { RootCipher } from "./root-cipher.ts";
export { keyIdIn, StoreKey } from "./store-key.ts";
export { hasCircles, loadedCirclesOf, mayOweCircleKeys, usedCirclesOf } from "./used-circles.ts";
export { recipientOf, wrap, wrapFor, type Recipient } from "./wraps.ts";
