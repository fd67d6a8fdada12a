using Akka.Smr.Aggregates;

namespace Akka.Smr.Calls;

/// <summary>The conditions and metadata of one command. The leader checks the key, then the version, and then runs the handler.</summary>
public sealed class AggregateCallOptions
{
    /// <summary>
    /// The version that the aggregate must have, or else the command fails with <see cref="SmrFailure.Conflict"/>. With
    /// <see cref="AggregateVersion.None"/>, the aggregate must have no events. Null accepts any version.
    /// </summary>
    public AggregateVersion? IfVersion { get; init; }

    /// <summary>
    /// An idempotency key, which belongs to the aggregate; null for none. For <c>group.idempotency-key-retention</c>, a retry gets the
    /// first outcome, even if its version or its metadata differ. A conflict leaves the key unused.
    /// </summary>
    public string? Key { get; init; }

    /// <summary>
    /// Texts that the command's handler, events, timers and effects get, such as <c>tenant</c> and <c>user</c>. Keys and values may have
    /// 1,024 bytes in all. The client adds the <c>traceparent</c> of the current activity.
    /// </summary>
    public Dictionary<string, string> Metadata { get; init; } = new(StringComparer.Ordinal);
}
