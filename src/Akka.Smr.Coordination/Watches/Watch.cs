using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Watches;

/// <summary>Somebody who wants to know what changes in some spans of keys.</summary>
/// <param name="Spans">The spans.</param>
/// <param name="WithPrevious">Whether he wants to know what each key was before.</param>
internal sealed record Watch(IReadOnlyList<KeySpan> Spans, bool WithPrevious)
{
    private long _idleUpTo;

    /// <summary>
    /// Whether the watch starts at a revision that was the present a moment ago. A compaction then does not end it, as long as the replica
    /// still has the changes in memory. Any other watch is established after its first page.
    /// </summary>
    public bool StartsAtPresent { get; init; }

    /// <summary>The consumer has finished with every change up to this revision. The hub advances it while the watch waits.</summary>
    public long IdleUpTo
    {
        get => Volatile.Read(ref _idleUpTo);
        set => Volatile.Write(ref _idleUpTo, value);
    }

    /// <summary>Whether the key existed before a change, and the event does not carry that entry.</summary>
    public static bool LacksPrevious(Protos.Event change) =>
        change.PrevKv is null && (change.Type == Protos.Event.Types.EventType.Delete || change.Kv.Version > 1);

    public bool IsFor(ByteString key) => Spans.Any(span => KeyBytes.IsWithin(key, span.Key, span.RangeEnd));

    // Two that want the same are still two.
    public bool Equals(Watch? other) => ReferenceEquals(this, other);

    public override int GetHashCode() => System.Runtime.CompilerServices.RuntimeHelpers.GetHashCode(this);
}
