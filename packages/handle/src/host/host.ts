import type { Wording } from "@lattice/model";
import type { NodeCore } from "@lattice/node";

/** A running node, and what differs between the places where one runs. */
export interface Host {
  readonly node: NodeCore;
  readonly words: Words;
  /** Nobody can connect to a page, and its messages are for users. */
  readonly isPage?: boolean;
  /** Whether an address is one that pages can dial. Default: those of the carriers for browsers. */
  readonly isForPages?: (address: string) => boolean;
  /** Whether there is certainly no network. Default: false. */
  readonly isOffline?: () => boolean;
  /** Default: true. */
  readonly isPersistent?: () => Promise<boolean>;
  /** Every status has them. */
  readonly warnings?: readonly string[];
}

/** The parts of messages that name the place. */
export interface Words {
  /** Such as "this page". */
  readonly self: string;
  /** Such as "in this browser". */
  readonly here: string;
  /** For the `detail` of an error. */
  readonly forDevelopers?: Wording;
  /** What is wrong and what to do if the node lacks a type or a method that the caller has. */
  unknownType(type: string): string;
  unknownMethod(type: string, method: string): string;
}

export const DEVICE_WORDS: Words = {
  self: "this device",
  here: "on this device",
  unknownType: (type) => `this device does not know the type ${type}: pass it in the option types`,
  unknownMethod: (type, method) =>
    `this device runs a ${type} without the method ${method}: use one version of the type`,
};
