using Akka.Smr.Storage.Tables;
using Akka.Smr.Values.Hashes;
using Akka.Smr.Values.Json;

namespace Akka.Smr.StateMachines.Tables;

/// <summary>
/// Hashes the net changes of a validator's entry to its tables. The order of the writes plays no part, and neither do the stored bytes,
/// which depend on hash order and on unset members. The result enters the digest chain, so it must never change.
/// </summary>
internal sealed class ChangeDigest
{
    private readonly Dictionary<ulong, ulong> _values = [];
    private FullFingerprint? _hasher;

    public ulong Sum { get; private set; }

    public ChangeDigest Begin()
    {
        _values.Clear();
        Sum = 0;
        return this;
    }

    public void OnPut(byte[] key, object? value, Type declared, Akka.Serialization.Serialization serialization)
    {
        _hasher ??= new FullFingerprint(UserJson.Of(serialization).MemberModel, isLossless: false) { OmitsZeroEnums = true };
        _values[Hash(key)] = _hasher.Of(value, declared).Content.Named;
    }

    public void OnAccepted(TableLayer changes, Func<byte[], TableRow?> findEarlier)
    {
        foreach (var range in changes.Ranges)
            Sum += Fingerprint.Append(~Hash(range.From), Hash(range.To));
        foreach (var row in changes.Rows)
        {
            var key = Hash(row.Key);
            if (!row.IsRemoval)
                Sum += Fingerprint.Append(key, _values.GetValueOrDefault(key));
            else if (!changes.IsInRemovedRange(row.Key) && findEarlier(row.Key) is not null)
                Sum += Fingerprint.Mix(key);
        }
    }

    private static ulong Hash(byte[] key) => ItemsHash.Of(key, isOrdered: true).Sum.Exact;
}
