using System.Data.Common;

namespace Akka.Smr.Storage.PostgreSql;

/// <summary>A connection from the application's pool. It serves one call, or with a lease one call after another.</summary>
/// <param name="connection">The open connection.</param>
/// <param name="owner">The object whose disposal returns the connection to its pool.</param>
internal sealed class PostgreSqlSession(DbConnection connection, IAsyncDisposable owner) : IAsyncDisposable
{
    private CancellationTokenSource? _lease;
    private UnconfirmedCommits? _unconfirmed;

    // A new session counts as leased, so that no other one takes its place before BeginLease.
    private volatile Lease _state = Lease.InUse;

    private enum Lease
    {
        None,
        InUse,
        Idle,
    }

    public DbConnection Connection => connection;

    public DbProviderFactory Factory => field ??= DbProviderFactories.GetFactory(connection)!;

    /// <summary>True until a call has succeeded. Npgsql resets a connection from its pool ahead of the first call.</summary>
    public bool IsFresh { get; private set; } = true;

    /// <summary>True if a call has shown that the connection has one server process to itself, which keeps prepared statements.</summary>
    public bool IsDirect { get; private set; }

    public bool HasLease => _state != Lease.None;

    /// <summary>True if a commit has ended without its synchronous standby, since <see cref="WatchCommits"/>.</summary>
    public bool HasUnconfirmedCommit => _unconfirmed is { HasOccurred: true };

    public void WatchCommits() => _unconfirmed ??= new UnconfirmedCommits(connection);

    /// <summary>Keeps the connection for further calls. Only the first caller may do that.</summary>
    public void BeginLease(TimeSpan duration)
    {
        _lease = new CancellationTokenSource(duration);
        _lease.Token.UnsafeRegister(static session => ((PostgreSqlSession)session!).EndLease(), this);
    }

    /// <summary>Limits the connection to one call. The first caller must call either this or <see cref="BeginLease"/>.</summary>
    public void ForgoLease() => _state = Lease.None;

    /// <summary>Returns true if the session was idle. The caller then has it until <see cref="TryKeep"/>.</summary>
    public bool TryTake() => Interlocked.CompareExchange(ref _state, Lease.InUse, Lease.Idle) == Lease.Idle;

    /// <summary>Ends a successful call. Returns false if the caller must dispose the session, because it has no lease.</summary>
    /// <param name="process">The id of the server process that has answered.</param>
    public bool TryKeep(int process)
    {
        // A pooler gives its client an id of its own making, because it must route the client's cancellations.
        if (IsFresh && HasLease)
            IsDirect = process.Equals(connection.GetType().GetProperty("ProcessID")?.GetValue(connection));
        IsFresh = false;
        return Interlocked.CompareExchange(ref _state, Lease.Idle, Lease.InUse) == Lease.InUse;
    }

    /// <summary>Returns the connection to its pool, which rolls back a batch that has failed.</summary>
    public async ValueTask DisposeAsync()
    {
        _state = Lease.None;
        _lease?.Dispose();
        _unconfirmed?.Dispose();
        try
        {
            await owner.DisposeAsync().ConfigureAwait(false);
        }
        catch (DbException)
        {
            // The connection is broken, and the server rolls back. The call already has its result.
        }
    }

    private void EndLease()
    {
        if (Interlocked.Exchange(ref _state, Lease.None) == Lease.Idle)
            _ = DisposeAsync().AsTask();
    }
}
