/**
 * Decides which calls a paired device may make. Each method declares that with the option `paired_device` in its
 * proto file, and a method that declares nothing is refused.
 *
 * Unpairing must end all that the device can do. So a method declares:
 *  - "deny" if it gives or takes access to the page, adds a device to the node's person, or chooses or shows the
 *    recovery phrase. The device could otherwise act as that person after it is unpaired.
 *  - "deny-phrase" if a node that has no phrase yet would adopt the `phrase` of the request.
 *  - "allow" in all other cases.
 */
import { LatticeError } from "@lattice/model";
import type { Endpoint } from "../endpoints.ts";

/** Returns the endpoint as a paired device may use it. Throws `permission-denied` if it may not use it at all. */
export function forPairedDevice(endpoint: Endpoint): Endpoint {
  switch (endpoint.pairedDevice) {
    case "allow":
      return endpoint;
    case "deny-phrase":
      return refusingPhrase(endpoint);
    default:
      throw onlyLocally();
  }
}

function refusingPhrase(endpoint: Endpoint): Endpoint {
  const checked = (request: { phrase?: string }): object => {
    if (request.phrase !== undefined) throw onlyLocally();
    return request;
  };
  return {
    ...endpoint,
    unary: async (request, call) => await endpoint.unary(checked(request), call),
    stream: (request, call) => endpoint.stream(checked(request), call),
  };
}

function onlyLocally(): LatticeError {
  return new LatticeError("permission-denied", "a paired device cannot do this: use the node's own machine");
}
