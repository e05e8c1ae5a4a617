import type { Device, Share } from "@lattice/handle";
import type { StoreType } from "@lattice/store";
import { shareOf, withCalls } from "../account/device-calls.ts";

/** Gives the node the types before each call, because it may have stopped since the last one. Their stores would stay closed otherwise. */
export function withTypes(device: Device, types: readonly StoreType[]): Device {
  const teach = (share: Share): Share => {
    for (const type of types) void share.another(type).close();
    return share;
  };
  const taught = <Name extends "open" | "join" | "create" | "signOut">(name: Name) =>
    ((...given: unknown[]) =>
      withCalls(device, (_calls, share) => {
        teach(share);
        return Reflect.apply(device[name], device, given) as Promise<unknown>;
      })) as Device[Name];
  return {
    open: taught("open"),
    join: taught("join"),
    create: taught("create"),
    signOut: taught("signOut"),
    newPhrase: (options) => device.newPhrase(options),
    share: () => teach(shareOf(device)),
  };
}
