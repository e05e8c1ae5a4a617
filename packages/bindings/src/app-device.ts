/** Takes the place of the default device in the bundle of `@lattice/app` for React Native. */
import { LatticeError } from "@lattice/model";

export function defaultDevice(): never {
  throw new LatticeError(
    "invalid-argument",
    "in a native app, an app needs a device: call app.on({ device }) with nativeDevice of @lattice/bindings",
  );
}

export const SUBSCRIBERS_GET_PREVIEW = false;
export const SYNCS_FIRST = false;
export const CAN_LISTEN = false;

const nothing = (): undefined => undefined;

export {
  nothing as addPolyfills,
  nothing as checkCircleTables,
  nothing as peekAccountLink,
  nothing as peekInvite,
  nothing as previewPlace,
  nothing as takeAccountLink,
  nothing as takeInvite,
};

export function usingLink<T>(_link: string, use: () => Promise<T>): Promise<T> {
  return use();
}
