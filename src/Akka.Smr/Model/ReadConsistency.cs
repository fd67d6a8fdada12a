namespace Akka.Smr;

/// <summary>The consistency level of a query.</summary>
public enum ReadConsistency : byte
{
    /// <summary>
    /// The query sees every command that was acknowledged to any client before the query was sent. The leader confirms its leadership with
    /// one round trip to a quorum and writes nothing (§6.4).
    /// </summary>
    Linearizable = 0,

    /// <summary>
    /// Like <see cref="Linearizable"/>, but the leader's lease replaces the round trip if the group has leases enabled (the <c>lease</c>
    /// setting or <see cref="SmrClient.ChangeLease"/>) and the lease is valid (§6.4.1). This relies on clocks.
    /// </summary>
    Lease = 1,

    /// <summary>
    /// The query reads the applied state of the nearest replica. The state may be arbitrarily stale, but it did exist. This needs no round
    /// trip to a quorum and no leader.
    /// </summary>
    Local = 2,
}
