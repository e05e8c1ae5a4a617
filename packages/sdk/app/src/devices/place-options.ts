/**
 * The options that `defineApp` passes on to the device of its platform. The files for Node and for pages both import
 * them from here.
 */

/**
 * Where a device keeps its copy of the teams. Each platform ignores the option of the other, so one module can serve
 * both.
 */
export interface PlaceOptions {
  /** In Node, the folder for the identity and the stores. It is required there. */
  readonly folder?: string | undefined;
  /** In a page, the name of the database in IndexedDB. Each database is a separate device. Default: "lattice". */
  readonly database?: string | undefined;
}
