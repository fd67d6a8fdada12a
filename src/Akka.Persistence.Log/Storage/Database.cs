using Akka.Shared;
using SQLitePCL;

namespace Akka.Persistence.Log.Storage;

/// <summary>
/// A SQLite file that one thread owns. Errors are thrown as <see cref="InvalidDataException"/> if the file is corrupt, and as
/// <see cref="IOException"/> otherwise. After either the file must be closed, because the effect of the last call is unknown.
/// </summary>
internal sealed class Database : IDisposable
{
    private readonly string _file;
    private readonly sqlite3 _connection;
    private readonly List<Statement> _statements = [];

    private Database(string file, sqlite3 connection) => (_file, _connection) = (file, connection);

    /// <summary>Opens the file, creating it if it is missing.</summary>
    /// <param name="file">The path of the file.</param>
    /// <param name="vfsName">The name of the SQLite VFS; null for the default.</param>
    public static Database Open(string file, string? vfsName)
    {
        Batteries_V2.Init();
        if (vfsName is null)
            PrivateFiles.CreateDatabase(file);
        var code = raw.sqlite3_open_v2(
            file, out var connection, raw.SQLITE_OPEN_READWRITE | raw.SQLITE_OPEN_CREATE | raw.SQLITE_OPEN_NOMUTEX, vfsName!);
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

    /// <summary>The number of rows that the last statement changed.</summary>
    public int Changes => raw.sqlite3_changes(_connection);

    /// <summary>Prepares a statement, which lives as long as the database.</summary>
    public Statement Prepare(string text)
    {
        Check(raw.sqlite3_prepare_v3(_connection, text, raw.SQLITE_PREPARE_PERSISTENT, out var statement));
        var prepared = new Statement(this, statement);
        _statements.Add(prepared);
        return prepared;
    }

    /// <summary>Runs a statement once and returns the first column of its first row, if there is one.</summary>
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

    /// <summary>Creates the exception for a SQLite result code.</summary>
    public Exception Failure(int code)
    {
        var detail = $"{raw.sqlite3_errmsg(_connection).utf8_to_string()} (SQLite's code {code})";
        return (code & 0xff) switch
        {
            // The statements are fixed and valid, so SQLITE_ERROR means that the schema is corrupt.
            raw.SQLITE_CORRUPT or raw.SQLITE_NOTADB or raw.SQLITE_ERROR => Malformed(_file, detail),
            raw.SQLITE_FULL => new IOException($"{_file} cannot grow: {detail}. Free some space on its disk."),
            raw.SQLITE_BUSY => InUse(_file),
            _ => new IOException($"{_file} cannot be used: {detail}."),
        };
    }

    /// <summary>The error for a database that another process has locked.</summary>
    public static IOException InUse(string file) => new(
        $"{file} is in use by another process, such as a second node or a SQLite tool. Stop that process, or give each node " +
        "a folder of its own: akka.persistence.log.folder.");

    /// <summary>The error for a corrupt file.</summary>
    public static InvalidDataException CorruptionError(string file, string what) =>
        new($"{file} is corrupt: {what}. Nothing in it was changed. Move the folder away to start with an empty journal. "
            + "If the node is a member of an Akka.Smr group, then add it to the group again, and never start it from an old copy of the "
            + "folder. Otherwise you can restore such a copy.");

    /// <summary>The error for a database that is unusable as a whole.</summary>
    public static InvalidDataException Malformed(string file, string what) => MarkMalformed(CorruptionError(file, what));

    /// <summary>Marks an error as affecting the whole journal. Akka.Smr then starts no repair, which would write to it.</summary>
    public static InvalidDataException MarkMalformed(InvalidDataException error)
    {
        error.Data["Akka.Persistence.Log.Malformed"] = true;
        return error;
    }

    public void Dispose()
    {
        foreach (var statement in _statements)
            statement.Dispose();
        _connection.Dispose();
    }
}
