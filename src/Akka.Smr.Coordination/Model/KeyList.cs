namespace Akka.Smr.Coordination.Keys;

/// <summary>Keys as they were at one revision.</summary>
/// <param name="Entries">They, in the order of their bytes unless another was asked for.</param>
/// <param name="Revision">Of the store, when this was answered.</param>
/// <param name="Count">How many there are, whatever the limit.</param>
public sealed record KeyList(IReadOnlyList<KeyEntry> Entries, long Revision, long Count)
{
    internal static KeyList Of(Protos.RangeResponse read, long revision) => new([.. read.Kvs.Select(KeyEntry.Of)], revision, read.Count);
}
