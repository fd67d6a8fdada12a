namespace Akka.Smr.Benchmarks.Machine;

/// <summary>The size of a state machine's state in bytes. Only the state machine writes it, and any thread may read it.</summary>
internal sealed class StateSize
{
    private long _bytes;

    public long Bytes => Volatile.Read(ref _bytes);

    public void Add(long bytes) => Volatile.Write(ref _bytes, _bytes + bytes);

    public void Clear() => Volatile.Write(ref _bytes, 0);
}
