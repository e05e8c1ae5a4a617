import Foundation

/// The fields of a table by their kinds: `string`, `number`, `boolean`, `any`, `set`, `file` or `ref TABLE`. With a final `?`, a row may lack the field.
public struct TableSchema: Encodable, Sendable {
  public enum WriteRule: String, Encodable, Sendable { case author, admins }

  let fields: [String: String]
  let write: WriteRule?

  public init(_ fields: [String: String], write: WriteRule? = nil) { (self.fields, self.write) = (fields, write) }
}

/// Gives each person an account. `recover` looks at `keeper`, and only the person's own devices have `tables`.
public struct AccountSchema: Encodable, Sendable {
  let keeper: String?
  let tables: [String: TableSchema]

  public init(keeper: String? = nil, tables: [String: TableSchema] = [:]) { (self.keeper, self.tables) = (keeper, tables) }
}

/// An app on this device. Its calls are those of `@lattice/app`.
public struct LatticeApp: Sendable {
  public let remote: Remote

  /// The database is kept out of backups.
  /// Without a `keyStore`, the identity is in the database. Without `cryptography`, that runs in JavaScript, which is slow.
  public init(
    database: URL, tables: [String: TableSchema], account: AccountSchema? = nil, window: String? = nil,
    keyStore: KeyStore? = nil, cryptography: Cryptography? = nil
  ) async throws {
    let host = Host(database: database, keyStore: keyStore, cryptography: cryptography)
    try await host.start()
    let schema: Fields = ["tables": tables, "account": account, "window": window]
    let lent: Lent = try await Remote(host: host, object: 0)["start"].call(schema, ["keyStore": keyStore != nil, "cryptography": cryptography != nil])
    remote = Remote(host: host, object: lent.object)
  }

  /// Creates an encrypted team on the keeper that has issued the token.
  public func create(name: String, token: String) async throws -> Team {
    try Team(remote, await remote["create"].call(options: ["name": name, "token": token]))
  }

  public func join(_ invite: String, deviceName: String? = nil, onProgress: (@Sendable (JoinProgress) -> Void)? = nil) async throws -> Team {
    try Team(remote, await remote["join"].reporting(invite, options: ["name": deviceName], to: onProgress))
  }

  /// Opens a team that this device has, also offline.
  public func resume(team: String? = nil) async throws -> Team? {
    try (await remote["resume"].call(options: ["store": team]) as Lent?).map { Team(remote, $0) }
  }

  public var account: Account { Account(app: remote) }

  /// Deletes all copies and the identity, also in an app without accounts. With `force`, it ends the problem `identity-missing`.
  public func signOut(force: Bool = false, phrase: String? = nil) async throws { try await remote["device"]["signOut"].run(options: ["force": force, "phrase": phrase]) }

  /// Closes all connections, until `resumeNetwork`. Reads and writes go on.
  public func suspendNetwork() async throws { try await remote["device"]["suspend"].run() }
  public func resumeNetwork() async throws { try await remote["device"]["resume"].run() }

  /// Closes all teams and the database.
  public func close() async throws {
    // A task of its own, which nobody cancels.
    let closed = await Task { try await remote["device"]["close"].run() }.result
    try await remote.host.stop()
    do { try closed.get() } catch let error as LatticeError where error.code == "closed" {}
  }
}

/// The calls that return problems have done their work, and those are warnings.
public struct Account: Sendable {
  let app: Remote
  public var remote: Remote { app["account"] }

  public var status: Live<AccountStatus> { remote["status"].live() }
  /// The private tables. Nil until the device has an account.
  public func open() async throws -> Team? { try (await remote["open"].call() as Lent?).map { Team(app, $0) } }
  public func rename(_ name: String) async throws { try await remote["rename"].run(name) }
  /// Nil once it is confirmed.
  public func showPhrase() async throws -> String? { try await remote["showPhrase"].call() }
  public func confirmPhrase(_ words: String) async throws { try await remote["confirmPhrase"].run(words) }
  /// For a lost phrase. `showPhrase` then has the new words.
  public func newPhrase(force: Bool = false) async throws -> [Problem] { try await remote["newPhrase"].call(options: ["force": force]) }
  /// For `join` on another device.
  public func link() async throws -> String { try await remote["link"].call(options: [:]) }

  /// Returns whether this device has all teams of the account.
  @discardableResult public func join(_ link: String, deviceName: String? = nil) async throws -> Bool {
    try (await app["joinAccount"].call(link, options: ["name": deviceName]) as [String: Bool])["isDone"] == true
  }

  /// Joins with `bringTeams`, on a device that has another account. Ask the user first.
  public func joinWithTeams(_ link: String, phrase: String, oldPhrase: String? = nil, force: Bool = false) async throws -> [Problem] {
    struct Moved: Decodable { let problems: [Problem] }
    let moved: Moved = try await app["joinAccount"].call(link, options: ["phrase": phrase, "bringTeams": true, "oldPhrase": oldPhrase, "force": force])
    return moved.problems
  }

  public func recover(
    phrase: String, deviceName: String? = nil, bringTeams: Bool = false, oldPhrase: String? = nil, force: Bool = false,
    onProgress: (@Sendable (JoinProgress) -> Void)? = nil
  ) async throws -> [Problem] {
    let options: Fields = ["phrase": phrase, "name": deviceName, "bringTeams": bringTeams, "oldPhrase": oldPhrase, "force": force]
    return try await app["recover"].reporting(options: options, to: onProgress)
  }

  public func removeDevice(_ key: String, since: Date? = nil, phrase: String? = nil, force: Bool = false, withoutPhrase: Bool = false) async throws -> [Problem] {
    try await remote["removeDevice"].call(key, options: ["since": since, "phrase": phrase, "force": force, "withoutPhrase": withoutPhrase])
  }

  /// It needs the `phrase` if a passkey may be all that holds that.
  public func signOut(force: Bool = false, phrase: String? = nil) async throws { try await remote["signOut"].run(options: ["force": force, "phrase": phrase]) }

  public func delete(phrase: String? = nil, force: Bool = false, withoutPhrase: Bool = false) async throws -> [Problem] {
    try await remote["delete"].call(options: ["phrase": phrase, "force": force, "withoutPhrase": withoutPhrase])
  }
}

struct Lent: Decodable {
  let object: Int
  let id: String?
  let name: String?
}
