package lattice

import java.sql.Connection
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.flow.map
import kotlinx.coroutines.withContext
import org.json.JSONObject

/**
 * The fields of a table by their kinds: `string`, `number`, `boolean`, `any`, `set`, `file` or `ref TABLE`. With a final `?`, a row
 * may lack the field. `write` is `author` or `admins`.
 */
fun table(vararg fields: Pair<String, String>, write: String? = null): Fields = mapOf("fields" to fields.toMap(), "write" to write)

/** Gives each person an account. `recover` looks at `keeper`, and only the person's own devices have `tables`. */
fun account(keeper: String? = null, tables: Map<String, Fields> = emptyMap()): Fields = mapOf("keeper" to keeper, "tables" to tables)

/** An app on this device. Its calls are those of `@lattice/app`. */
class LatticeApp private constructor(val remote: Remote) {
  companion object {
    /**
     * `database` is a connection of sqlite-jdbc, which the app then owns. On Android, its file belongs in `noBackupFilesDir`.
     * Without a `keyStore`, the identity is in the database.
     */
    suspend fun open(
      database: Connection, tables: Map<String, Fields>, account: Fields? = null, window: String? = null, keyStore: KeyStore? = null,
    ): LatticeApp {
      val root = Remote(Host(database, keyStore), 0)
      try {
        root.host.start()
        val schema = mapOf("tables" to tables, "account" to account, "window" to window)
        return LatticeApp(root.lent(root["start"].call(schema, mapOf("keyStore" to (keyStore != null), "cryptography" to (CHACHA != null)))))
      } catch (error: Throwable) {
        withContext(NonCancellable) { root.host.stop() }
        throw error
      }
    }
  }

  val account = Account(remote)

  /** Creates an encrypted team on the keeper that has issued the token. */
  suspend fun create(name: String, token: String) = Team(remote, remote["create"].call(options = mapOf("name" to name, "token" to token)))
  suspend fun join(invite: String, deviceName: String? = null, onProgress: ((JoinProgress) -> Unit)? = null) =
    Team(remote, remote["join"].reporting(invite, options = mapOf("name" to deviceName), onProgress = onProgress))
  /** Opens a team that this device has, also offline. */
  suspend fun resume(team: String? = null) = remote["resume"].call(options = mapOf("store" to team))?.let { Team(remote, it) }

  /** Deletes all copies and the identity, also in an app without accounts. With `force`, it ends the problem `identity-missing`. */
  suspend fun signOut(force: Boolean = false, phrase: String? = null) { remote["device"]["signOut"].call(options = mapOf("force" to force, "phrase" to phrase)) }

  /** Closes all connections, until `resumeNetwork`. Reads and writes go on. */
  suspend fun suspendNetwork() { remote["device"]["suspend"].call() }
  suspend fun resumeNetwork() { remote["device"]["resume"].call() }

  /** Closes all teams and the database. */
  suspend fun close(): Unit = withContext(NonCancellable) {
    try { remote["device"]["close"].call() } catch (error: LatticeException) { if (error.code != "closed") throw error } finally { remote.host.stop() }
  }
}

/** The calls that return problems have done their work, and those are warnings. */
class Account internal constructor(private val app: Remote) {
  val remote = app["account"]
  val status = remote["status"].live().map { AccountStatus(it as JSONObject) }

  /** The private tables. Null until the device has an account. */
  suspend fun open() = remote["open"].call()?.let { Team(app, it) }
  suspend fun rename(name: String) { remote["rename"].call(name) }
  /** Null once it is confirmed. */
  suspend fun showPhrase() = remote["showPhrase"].call() as String?
  suspend fun confirmPhrase(words: String) { remote["confirmPhrase"].call(words) }
  /** For a lost phrase. `showPhrase` then has the new words. */
  suspend fun newPhrase(force: Boolean = false) = itemsOf(remote["newPhrase"].call(options = mapOf("force" to force)), ::Problem)
  /** For `join` on another device. */
  suspend fun link() = remote["link"].call(options = emptyMap()) as String

  /** Returns whether this device has all teams of the account. */
  suspend fun join(link: String, deviceName: String? = null) =
    (app["joinAccount"].call(link, options = mapOf("name" to deviceName)) as JSONObject).getBoolean("isDone")

  /** Joins with `bringTeams`, on a device that has another account. Ask the user first. */
  suspend fun joinWithTeams(link: String, phrase: String, oldPhrase: String? = null, force: Boolean = false): List<Problem> {
    val options = mapOf("phrase" to phrase, "bringTeams" to true, "oldPhrase" to oldPhrase, "force" to force)
    return itemsOf((app["joinAccount"].call(link, options = options) as JSONObject).get("problems"), ::Problem)
  }

  suspend fun recover(
    phrase: String, deviceName: String? = null, bringTeams: Boolean = false, oldPhrase: String? = null, force: Boolean = false,
    onProgress: ((JoinProgress) -> Unit)? = null,
  ): List<Problem> {
    val options = mapOf("phrase" to phrase, "name" to deviceName, "bringTeams" to bringTeams, "oldPhrase" to oldPhrase, "force" to force)
    return itemsOf(app["recover"].reporting(options = options, onProgress = onProgress), ::Problem)
  }

  suspend fun removeDevice(key: String, sinceMs: Long? = null, phrase: String? = null, force: Boolean = false, withoutPhrase: Boolean = false) =
    itemsOf(remote["removeDevice"].call(key, options = mapOf("since" to sinceMs, "phrase" to phrase, "force" to force, "withoutPhrase" to withoutPhrase)), ::Problem)

  /** It needs the `phrase` if a passkey may be all that holds that. */
  suspend fun signOut(force: Boolean = false, phrase: String? = null) { remote["signOut"].call(options = mapOf("force" to force, "phrase" to phrase)) }

  suspend fun delete(phrase: String? = null, force: Boolean = false, withoutPhrase: Boolean = false) =
    itemsOf(remote["delete"].call(options = mapOf("phrase" to phrase, "force" to force, "withoutPhrase" to withoutPhrase)), ::Problem)
}
