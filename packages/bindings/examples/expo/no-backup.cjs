// Keeps the folder of expo-sqlite out of backups on iOS, for which Expo has no call.
// On Android, the plugin of expo-secure-store does that: its rules back up only the shared preferences.
// oxlint-disable import/no-commonjs, typescript/no-require-imports -- Expo loads its plugins with `require`.
const { withAppDelegate } = require("expo/config-plugins");

const LAUNCH = /didFinishLaunchingWithOptions[^{]*-> Bool \{\n/;
const EXCLUDE = `    do {
      var folder = FileManager.default.urls(for: .documentDirectory, in: .userDomainMask)[0].appendingPathComponent("SQLite")
      try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
      var values = URLResourceValues()
      values.isExcludedFromBackup = true
      try folder.setResourceValues(values)
    } catch {
      NSLog("cannot keep the database out of backups: %@", error.localizedDescription)
    }
`;

module.exports = (config) =>
  withAppDelegate(config, (mod) => {
    const { contents } = mod.modResults;
    if (!LAUNCH.test(contents))
      throw new Error("AppDelegate.swift lacks didFinishLaunchingWithOptions: adapt no-backup.cjs to it");
    if (!contents.includes(EXCLUDE)) mod.modResults.contents = contents.replace(LAUNCH, `$&${EXCLUDE}`);
    return mod;
  });
