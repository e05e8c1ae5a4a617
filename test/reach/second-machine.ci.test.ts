/** The cheapest journey between two machines. */
import { stopwatch } from "./figure.ts";
import { test } from "./internet.ts";

test("two members meet on one network, although both have new addresses", async ({ internet }) => {
  const home = await internet.home();
  const [ann, ben] = await Promise.all([internet.member("ann", home), internet.member("ben", home)]);
  await ann.share(ben);
  await Promise.all([ann.unplug(), ben.unplug()]);
  await Promise.all([ann.reaches(ben, "offline"), ben.reaches(ann, "offline")]);
  await ann.answer("put", "k", "v");

  await Promise.all([ann.moveTo(home), ben.moveTo(home)]);
  const lap = stopwatch();
  await ben.shows("k", "v");
  lap("one LAN, both with new addresses");
  await ben.reaches(ann, "same network");
});
