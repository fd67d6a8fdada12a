namespace Akka.Smr.Coordination.Keys;

/// <summary>A list of keys at one revision.</summary>
/// <param name="Entries">The entries, in byte order of their keys unless another order was requested.</param>
/// <param name="Revision">The store's revision when the read was answered.</param>
/// <param name="Count">The total number of matching keys, regardless of the limit.</param>
public sealed record KeyList(IReadOnlyList<KeyEntry> Entries, long Revision, long Count)
{
    internal static KeyList Of(Protos.RangeResponse read, long revision) => new([.. read.Kvs.Select(KeyEntry.Of)], revision, read.Count);
}
