using SQLitePCL;

namespace Akka.Persistence.Log.Storage;

/// <summary>
/// A SQLite file in the hands of one thread. Whatever goes wrong comes out as an <see cref="InvalidDataException"/> if the file is damaged,
/// and as an <see cref="IOException"/> otherwise. After either the file must be closed: what the last call has done is not known.
/// </summary>
internal sealed class Database : IDisposable
{
    private readonly string _file;
    private readonly sqlite3 _connection;
    private readonly List<Statement> _statements = [];

    private Database(string file, sqlite3 connection) => (_file, _connection) = (file, connection);

    /// <summary>Opens the file, and makes it if it is missing.</summary>
    /// <param name="file">Its path.</param>
    /// <param name="disk">The name under which another file system is known to SQLite; null for the machine's own.</param>
    public static Database Open(string file, string? disk)
    {
        Batteries_V2.Init();
        var code = raw.sqlite3_open_v2(file, out var connection, raw.SQLITE_OPEN_READWRITE | raw.SQLITE_OPEN_CREATE | raw.SQLITE_OPEN_NOMUTEX, disk!);
        var database = new Database(file, connection);
        if (code != raw.SQLITE_OK)
        {
            var failure = database.Failure(code);
            database.Dispose();
            throw failure;
        }

        raw.sqlite3_extended_result_codes(connection, 1);
        return database;
    }

    /// <summary>How many rows the last change has touched.</summary>
    public int Changes => raw.sqlite3_changes(_connection);

    /// <summary>Prepares a statement, which lives as long as the database.</summary>
    public Statement Prepare(string text)
    {
        Check(raw.sqlite3_prepare_v3(_connection, text, raw.SQLITE_PREPARE_PERSISTENT, out var statement));
        var prepared = new Statement(this, statement);
        _statements.Add(prepared);
        return prepared;
    }

    /// <summary>Runs a statement once, and gives the first column of its first row, if there is one.</summary>
    public string? Run(string text)
    {
        Check(raw.sqlite3_prepare_v2(_connection, text, out var statement));
        using var prepared = new Statement(this, statement);
        if (!prepared.Step())
            return null;
        var result = prepared.Text(0);
        while (prepared.Step())
        {
        }

        return result;
    }

    /// <summary>Throws unless the code means success.</summary>
    public void Check(int code)
    {
        if (code != raw.SQLITE_OK)
            throw Failure(code);
    }

    /// <summary>What a code of SQLite means.</summary>
    public Exception Failure(int code)
    {
        var said = $"{raw.sqlite3_errmsg(_connection).utf8_to_string()} (SQLite's code {code})";
        return (code & 0xff) switch
        {
            // The statements are always the same, and right: what makes no sense to SQLite is the list of tables.
            raw.SQLITE_CORRUPT or raw.SQLITE_NOTADB or raw.SQLITE_ERROR => Damage(_file, said),
            raw.SQLITE_FULL => new IOException($"{_file} can't grow: {said}. Make room on its disk."),
            raw.SQLITE_BUSY => InUse(_file),
            _ => new IOException($"{_file} can't be used: {said}."),
        };
    }

    /// <summary>The error for a database that another process has locked.</summary>
    public static IOException InUse(string file) => new(
        $"{file} is in use by another process, such as a second node or a SQLite tool. Stop that process, or give each node " +
        "a folder of its own: akka.persistence.log.folder.");

    /// <summary>The sentence about a damaged file.</summary>
    public static InvalidDataException Damage(string file, string what) =>
        new($"{file} is damaged: {what}. Nothing in it was changed. Put back a copy of the folder, or move the folder away to begin anew.");

    public void Dispose()
    {
        foreach (var statement in _statements)
            statement.Dispose();
        _connection.Dispose();
    }
}
