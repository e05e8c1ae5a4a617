// swift-tools-version:5.9
import PackageDescription

let package = Package(
  name: "Lattice",
  platforms: [.iOS("16.4"), .macOS("13.3")],
  products: [.library(name: "Lattice", targets: ["Lattice"])],
  targets: [
    .target(
      name: "Lattice",
      dependencies: ["CJavaScriptCore", "CSQLite", "CZlib"].map { .target(name: $0, condition: .when(platforms: [.linux])) },
      resources: [.copy("lattice.js")]
    ),
    // Apple's systems have these as modules.
    .systemLibrary(name: "CJavaScriptCore", pkgConfig: "javascriptcoregtk-4.1"),
    .systemLibrary(name: "CSQLite", pkgConfig: "sqlite3"),
    .systemLibrary(name: "CZlib", pkgConfig: "zlib"),
  ]
)
