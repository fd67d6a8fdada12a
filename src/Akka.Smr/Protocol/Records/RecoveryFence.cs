namespace Akka.Smr.Protocol.Records;

/// <summary>A replica's durable promise to take no further part in its group, nor in a successor below an epoch.</summary>
/// <param name="Epoch">The epoch of the successor; zero for a replica that has promised nothing.</param>
/// <param name="Round">
/// Identifies the survivors and members of the recovery that is founding the successor; zero if the successor is known to exist.
/// </param>
internal readonly record struct RecoveryFence(long Epoch, ulong Round)
{
    public bool IsSet => Epoch != 0;

    /// <summary>True if the successor is known to exist.</summary>
    public bool IsSuperseded => IsSet && Round == 0;
}
