import { itGoesOnInCluster } from "./later-in-cluster.ts";
import { itGoesOnWithAccount } from "./later-with-account.ts";

itGoesOnWithAccount("0.5");
itGoesOnInCluster("0.5", { revision: 2 });
