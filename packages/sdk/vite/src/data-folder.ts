/** Protects the folder of a node or a keeper, which has secret keys and lies among the files of the app. */
import { LatticeError } from "@lattice/model";
import { normalizePath, resolveConfig, type UserConfig } from "vite";

/** Vite would serve and watch it. */
export async function configToHide(folder: string, { server }: UserConfig): Promise<UserConfig> {
  const files = `${normalizePath(folder).replace(/[^\w/. -]/g, "\\$&")}/**`;
  // A list replaces Vite's own, which protects files such as `.env`.
  const usual = server?.fs?.deny === undefined ? await deniedByDefault() : [];
  // The watcher would take the backslashes of a pattern for those of a path on Windows.
  const isInside = (path: string): boolean => normalizePath(path).startsWith(`${normalizePath(folder)}/`);
  return { server: { fs: { deny: [...usual, files] }, watch: { ignored: [isInside] } } };
}

async function deniedByDefault(): Promise<string[]> {
  return (await resolveConfig({ configFile: false, envDir: false, logLevel: "silent" }, "serve")).server.fs
    .deny;
}

/** Whether another process uses it. A port that is taken has the same code. */
export function isLocked(error: unknown, folder: string): boolean {
  const { code, message } = LatticeError.from(error);
  return code === "in-use" && message.includes(`${folder} is in use`);
}
