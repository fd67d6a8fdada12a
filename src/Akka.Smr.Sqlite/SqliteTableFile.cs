using Akka.Smr.Storage.Tables;

namespace Akka.Smr.Sqlite;

/// <summary>
/// A table file in SQLite. Each transaction is flushed, and then moved out of the write-ahead log. Freed space is overwritten with zeros
/// and returned to the file system, so removed values neither stay in the files nor take up space.
/// </summary>
internal sealed class SqliteTableFile : ITableFile
{
    private readonly Func<Connection> _connect;
    private readonly Connection _connection;
    private readonly List<View> _views = [];
    private Func<long> _cacheBytes;

    /// <param name="path">The path of the file, which is created if it is missing.</param>
    /// <param name="cacheBytes">The size of each connection's page cache.</param>
    /// <param name="vfs">The name of a simulated file system, which has no shared memory and so allows no views; null for none.</param>
    public SqliteTableFile(string path, long cacheBytes, string? vfs = null)
    {
        _cacheBytes = () => cacheBytes;
        _connect = () => new Connection(path, cacheBytes, vfs, mayCreate: false);
        _connection = new Connection(path, cacheBytes, vfs, mayCreate: true);
        try
        {
            _connection.Execute(
                """
                PRAGMA page_size = 4096;
                PRAGMA synchronous = FULL;
                PRAGMA fullfsync = ON;
                PRAGMA secure_delete = ON;
                PRAGMA temp_store = MEMORY;
                PRAGMA auto_vacuum = FULL;
                PRAGMA journal_mode = WAL;
                PRAGMA wal_autocheckpoint = 0;
                BEGIN;
                CREATE TABLE IF NOT EXISTS rows (k BLOB PRIMARY KEY, v BLOB) WITHOUT ROWID;
                CREATE TABLE IF NOT EXISTS large (k BLOB PRIMARY KEY, v BLOB);
                COMMIT;
                """);
            _connection.EmptyLog();
        }
        catch
        {
            _connection.Dispose();
            throw;
        }
    }

    public bool HasRemovedValues => !_connection.IsLogEmpty;

    public void Scrub() => _connection.EmptyLogWithoutWaiting();

    public void Visit(ReadOnlySpan<byte> start, bool descending, EntryVisitor visit) => _connection.Visit(start, descending, visit);

    public void Write(Action<ITableWriter> write)
    {
        _connection.LimitCache(_cacheBytes());
        _connection.Run("BEGIN IMMEDIATE");
        try
        {
            write(_connection);
            _connection.Run("COMMIT");
        }
        finally
        {
            if (_connection.IsInTransaction)
                _connection.Run("ROLLBACK");
        }

        _connection.EmptyLog();
    }

    public void LimitCache(Func<long> bytes) => _cacheBytes = bytes;

    public ITableView OpenView()
    {
        _views.Add(new View(this, _connect()));
        return _views[^1];
    }

    public void Dispose()
    {
        foreach (var view in _views)
            view.Close();
        try
        {
            if (_views.Count > 0)
                _connection.EmptyLog();
        }
        catch (Exception failure) when (failure is IOException or InvalidDataException)
        {
            // The transactions are durable in the log, and the next start reports a lasting failure.
        }

        _views.Clear();
        _connection.Dispose();
    }

    /// <summary>The lock lets the file's owner close the view of a state machine whose handler does not return.</summary>
    private sealed class View(SqliteTableFile file, Connection connection) : ITableView
    {
        private readonly Lock _lock = new();
        private bool _isClosed;
        private bool _isReading;

        public void Visit(ReadOnlySpan<byte> start, bool descending, EntryVisitor visit)
        {
            lock (_lock)
            {
                if (_isClosed)
                    throw new IOException("The table file is closed.");
                if (!_isReading)
                {
                    connection.LimitCache(file._cacheBytes());
                    connection.Run("BEGIN");
                }

                _isReading = true;
                connection.Visit(start, descending, visit);
            }
        }

        public void Release()
        {
            lock (_lock)
            {
                if (_isReading && !_isClosed && connection.IsInTransaction)
                    connection.Run("ROLLBACK");
                _isReading = false;
            }
        }

        /// <summary>Only the file's owner disposes a view.</summary>
        public void Dispose()
        {
            if (!file._views.Remove(this))
                return;
            Close();
            file._connection.EmptyLog();
        }

        public void Close()
        {
            lock (_lock)
            {
                _isClosed = true;
                connection.Dispose();
            }
        }
    }
}
