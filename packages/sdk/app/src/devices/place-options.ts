/**
 * The options that `defineApp` passes on to the device of its platform. The files for Node and for pages both import
 * them from here.
 */

/**
 * Where a device keeps its copy of the teams. A page ignores `folder`, and Node ignores `database`, so one module can
 * serve both.
 */
export interface PlaceOptions {
  /** In Node, the folder for the identity and the stores. It is required there. */
  readonly folder?: string | undefined;
  /** In a page, the name of the database in IndexedDB. Each database is a separate device. Default: "lattice". */
  readonly database?: string | undefined;
  /**
   * In Node, the addresses to listen on, such as `[{ host: "127.0.0.1" }]`. Default: all of this machine. A page refuses it,
   * and so does a call with a `device`.
   */
  readonly listen?:
    | readonly { readonly host: string; readonly port?: number; readonly isOptional?: boolean }[]
    | undefined;
}
