import { delimiter, join } from "node:path";
import { itGoesOnInCluster } from "./later-in-cluster.ts";
import { itOpensInMesh } from "./later-in-mesh.ts";

const types = ["set", "counter", "list", "yjs"].map((name) =>
  join(import.meta.dirname, "../../packages/types", name),
);

itOpensInMesh({
  release: "0.2",
  root: "team",
  owner: "ada",
  data: "team",
  hasExport: true,
  env: { LATTICE_TYPES: types.join(delimiter) },
  file: ["team", "aaa38fd2bac71562"],
  reads: [
    ["team", "get kept", /^by cara$/],
    ["journal", "count", /^1$/],
    ["tags", "list shopping", /^urgent\nweekly$/],
    ["votes", "get tea", /^5$/],
    ["todo", "list shopping", /((milk|tea|jam)[^]*){3}/],
    ["docs", "text notes", /^shared text äöü$/],
  ],
});

itGoesOnInCluster("0.2", { revision: 3, user: "root:secret", latest: "c3" });
