using System.Data.Common;
using Akka.Smr.Aggregates.Projections;

namespace Akka.Smr.Projections;

/// <summary>The members that <see cref="SqlProjection"/> and <see cref="ActorSqlProjection"/> share. Derive from one of those.</summary>
public abstract class SqlProjectionBase
{
    private protected SqlProjectionBase(string name, int version)
    {
        ProjectionIdentity.CheckName(name);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(version);
        (Name, Version) = (name, version);
    }

    /// <summary>The name under which the database stores the projection's position.</summary>
    public string Name { get; }

    /// <summary>The version. If it is higher than the stored one, the projection is rebuilt.</summary>
    public int Version { get; }

    /// <summary>
    /// True to do without the events that the feeds have deleted before the first start or a rebuild, and without those that a migration
    /// has replaced by a snapshot. By default, the projection stops, and its tables stay as they are.
    /// </summary>
    public virtual bool AcceptsTrimmedFeed => false;

    /// <summary>
    /// Empties the projection's tables, and may create them. It runs on one node before the first event of each version, including the
    /// first version.
    /// </summary>
    /// <param name="transaction">The transaction for all statements. Do not commit it.</param>
    /// <param name="cancellationToken">Signals that the runner is stopping.</param>
    public abstract Task Reset(DbTransaction transaction, CancellationToken cancellationToken);

    internal abstract Task ApplyAny(IReadOnlyList<object> events, DbTransaction transaction, CancellationToken cancellation);

    internal abstract bool SkipsAny(object failed, Exception exception);
}
