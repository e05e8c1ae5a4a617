import Foundation

#if canImport(SQLite3)
  import SQLite3
#else
  import CSQLite
#endif

/// One connection, which opens with its first statement.
final class SQLite {
  private struct Failure: Error, CustomStringConvertible { let description: String }

  private let path: String
  private var connection: OpaquePointer?
  private var isOutOfBackups = false
  private let copy = unsafeBitCast(-1, to: sqlite3_destructor_type.self)

  init(path: String) { self.path = path }

  deinit { sqlite3_close(connection) }

  func run(_ text: String, _ values: Values) throws -> Values {
    if connection == nil, sqlite3_open(path, &connection) != SQLITE_OK {
      // The next call tries again: the phone may have been locked.
      sqlite3_close(connection)
      connection = nil
      throw Failure(description: "cannot open \(path)")
    }
    var statement: OpaquePointer?
    defer { sqlite3_finalize(statement) }
    try check(sqlite3_prepare_v2(connection, text, -1, &statement, nil))
    for (at, value) in zip(Int32(1)..., values) { try check(bind(value, to: statement, at: at)) }
    var rows = Values()
    while try check(sqlite3_step(statement)) == SQLITE_ROW {
      rows.append((0..<sqlite3_column_count(statement)).map { column(of: statement, at: $0) })
    }
    if !isOutOfBackups, FileManager.default.fileExists(atPath: path + "-wal") { keepOutOfBackups() }
    return rows
  }

  /// The folder belongs to the app, so only the two files are marked. The write-ahead log lasts as long as the connection.
  private func keepOutOfBackups() {
    isOutOfBackups = true
    var values = URLResourceValues()
    values.isExcludedFromBackup = true
    for name in [path, path + "-wal"] {
      var file = URL(fileURLWithPath: name)
      do { try file.setResourceValues(values) } catch { NSLog("Lattice: %@", "cannot keep \(name) out of backups: \(error)") }
    }
  }

  private func bind(_ value: Any?, to statement: OpaquePointer?, at: Int32) -> Int32 {
    switch value {
    case let number as Double: sqlite3_bind_int64(statement, at, Int64(number))
    case let text as String: sqlite3_bind_text(statement, at, text, -1, copy)
    case let data as Data: data.withUnsafeBytes { sqlite3_bind_blob(statement, at, $0.baseAddress, Int32($0.count), copy) }
    default: sqlite3_bind_null(statement, at)
    }
  }

  private func column(of statement: OpaquePointer?, at: Int32) -> Any? {
    switch sqlite3_column_type(statement, at) {
    case SQLITE_NULL: nil
    case SQLITE_TEXT: String(cString: sqlite3_column_text(statement, at))
    case SQLITE_BLOB: sqlite3_column_blob(statement, at).map { Data(bytes: $0, count: Int(sqlite3_column_bytes(statement, at))) }
    default: sqlite3_column_double(statement, at)
    }
  }

  @discardableResult private func check(_ code: Int32) throws -> Int32 {
    if [SQLITE_OK, SQLITE_ROW, SQLITE_DONE].contains(code) { return code }
    throw Failure(description: String(cString: sqlite3_errmsg(connection)))
  }
}
