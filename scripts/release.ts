/** `pnpm release REGISTRY`: builds, packs and publishes all packages. After a failure, the same command continues. */
import { buildAfresh } from "./build.ts";
import { packAll, PACKAGES } from "./package/packages.ts";
import { publishAll } from "./package/publish-all.ts";
import { askGit, publishedRepository } from "./package/repository.ts";

try {
  // There is no default, because nobody can take a publication back.
  const [registry = "", ...rest] = process.argv.slice(2);
  if (!/^https?:\/\//.test(registry) || !URL.canParse(registry) || rest.length > 0)
    throw new Error('name only the URL of the registry; "npm config get registry" prints your usual one');
  if (publishedRepository() === undefined)
    throw new Error(
      'the packages would have no links: point the git remote "origin" at the public repository',
    );
  if (askGit("status", "--porcelain") !== "")
    throw new Error("the checkout has changes: commit or remove them");
  await buildAfresh();
  const { length } = await publishAll(await packAll(PACKAGES), registry);
  console.log(`${length} published, ${PACKAGES.length - length} already there`);
} catch (error) {
  console.error(`error: ${(error as Error).message}`);
  process.exitCode = 1;
}
