using Akka.Smr.Storage.Sql;

namespace Akka.Smr.Storage.PostgreSql;

/// <summary>
/// The connections of a node's groups to one database. Some are kept between calls, because the pool resets each connection that it gets
/// back, and that costs the server as much as a small batch. Thread-safe.
/// </summary>
/// <param name="connector">Opens the connections.</param>
/// <param name="leaseDuration">The time after which a kept connection returns to the pool, even if it is used all the time.</param>
internal sealed class PostgreSqlSessions(SqlConnector connector, TimeSpan leaseDuration)
{
    public static readonly TimeSpan DefaultLease = TimeSpan.FromMilliseconds(100);

    private const int MaxLeases = 16;

    // The rest of the pool circulates after every call, so the application's requests do not wait for a lease to end.
    private const int ConnectionsPerLease = 4;

    // Null until the first connection has shown the size of its pool.
    private volatile PostgreSqlSession?[]? _leased;
    private volatile bool _mayPrepare = true;

    public SqlConnector Connector => connector;

    /// <summary>False once a prepared statement was missing, as after the application's own DISCARD ALL.</summary>
    public bool MayPrepare => _mayPrepare;

    public void StopPreparing() => _mayPrepare = false;

    /// <summary>Returns a session for one call, which ends with <see cref="PostgreSqlSession.TryKeep"/> or its disposal.</summary>
    public ValueTask<PostgreSqlSession> Take(TimeSpan timeout) =>
        Array.Find(_leased ?? [], static session => session?.TryTake() == true) is { } idle ? new(idle) : Open(timeout);

    /// <summary>With multiplexing, Npgsql 10 and earlier give an open connection no server process of its own.</summary>
    private static int LeasesIn(PostgreSqlSession session)
    {
        var settings = session.Factory.CreateConnectionStringBuilder()!;
        settings.ConnectionString = session.Connection.ConnectionString;
        var isMultiplexed = settings.TryGetValue("Multiplexing", out var value) && value is true;
        settings.TryGetValue("Maximum Pool Size", out var size);
        return isMultiplexed ? 0 : Math.Min(MaxLeases, (size as int? ?? 0) / ConnectionsPerLease);
    }

    private async ValueTask<PostgreSqlSession> Open(TimeSpan timeout)
    {
        using var deadline = new CancellationTokenSource(timeout);
        try
        {
            var (connection, owner) = await connector.Open(deadline.Token).ConfigureAwait(false);
            var session = new PostgreSqlSession(connection, owner);
            TryLease(session);
            return session;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            throw DatabaseException.Of(failure);
        }
    }

    private void TryLease(PostgreSqlSession session)
    {
        if (_leased is null)
            Interlocked.CompareExchange(ref _leased, new PostgreSqlSession?[LeasesIn(session)], null);
        var leased = _leased!;
        for (var at = 0; at < leased.Length; at++)
        {
            var earlier = leased[at];
            if (earlier is { HasLease: true } || Interlocked.CompareExchange(ref leased[at], session, earlier) != earlier)
                continue;
            session.BeginLease(leaseDuration);
            return;
        }

        session.ForgoLease();
    }
}
