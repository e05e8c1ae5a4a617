/** What the author of a page can do about advice. Other advice keeps its neutral words. */
import type { Words } from "@lattice/handle/host";
import type { Wording } from "@lattice/model";

const PAGE_WORDING: Wording = {
  "add-keeper": "call addKeeper with a new token",
  "admit-pages": "start the node with --browsers",
  "give-phrase": "pass the recovery phrase in the option phrase",
  "load-type": "pass it in the option types",
};

export const PAGE_WORDS: Words = {
  self: "this page",
  here: "in this browser",
  forDevelopers: PAGE_WORDING,
  unknownType: (type) =>
    `another tab of this site runs the stores and does not know the type ${type}: close it, or give all pages the same option types`,
  unknownMethod: (type, method) =>
    `another tab of this site has a ${type} without the method ${method}: reload all tabs`,
};

export const INSECURE =
  "this page cannot start offline, and the browser may delete its data: serve it over https or from localhost";
