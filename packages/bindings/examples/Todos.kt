// Joins a team, adds a row, and shows the list as it changes: todos DATABASE TITLE [INVITE]
import java.sql.DriverManager
import lattice.LatticeApp
import lattice.table

suspend fun main(words: Array<String>) {
  val app = LatticeApp.open(
    // On Android, use "${context.noBackupFilesDir}/lattice.db": a backup must not take the data or the identity.
    database = DriverManager.getConnection("jdbc:sqlite:${words[0]}"),
    tables = mapOf("todos" to table("title" to "string", "done" to "boolean")),
  )
  val team = (if (words.size > 2) app.join(words[2]) else app.resume()) ?: error("pass an invite")
  val todos = team.table("todos")
  todos.insert(mapOf("title" to words[1], "done" to false))
  todos.query(where = mapOf("done" to false), orderBy = listOf("title")).collect { open ->
    println(open.joinToString { it.getString("title") })
  }
}
