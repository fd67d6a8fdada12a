namespace Akka.Smr.Coordination.Clients;

/// <summary>The highest log index in any result that a client has returned. Thread-safe.</summary>
internal sealed class SeenIndex
{
    private long _value;

    public long Value => Volatile.Read(ref _value);

    public void Advance(long index)
    {
        var seen = Value;
        while (seen < index && Interlocked.CompareExchange(ref _value, index, seen) != seen)
            seen = Value;
    }

    /// <summary>Replaces an index that the group does not have, unless a later result has replaced it already.</summary>
    public void Reset(long stale, long index) => Interlocked.CompareExchange(ref _value, index, stale);
}
