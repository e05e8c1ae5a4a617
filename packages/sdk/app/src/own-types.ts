/**
 * The entry `@lattice/app/own-types`: a placeholder for the module that exports an app's own store types.
 *
 * A page runs its node in a worker, and cannot send functions there. So the worker imports this entry, and the app's
 * bundler replaces it with the app's module. With Vite, the option `types` of `@lattice/vite` sets that up. An app
 * without such types gets this file.
 */

/**
 * This export only makes the file a module, and nothing imports it by name. The worker ignores exports that are not
 * store types.
 */
export const none = undefined;
