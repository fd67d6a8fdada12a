using Akka.Smr.Runtime;
using Akka.Smr.StateMachines.Tables;

namespace Akka.Smr.StateMachines.Speculation;

/// <summary>The rows and ranges that have recently changed between an early read and its command's turn.</summary>
internal sealed class HotRows
{
    private const int MaxKeys = 1024;

    // The number of consecutive valid reads after which a row is no longer hot.
    private const int ValidReadsNeeded = 8;

    private readonly Dictionary<byte[], int> _readsLeft = new(BytesComparer.Instance);

    public bool Overlap(ReadSet reads) => _readsLeft.Count > 0 && reads.Reads.Any(read => _readsLeft.ContainsKey(read.Key));

    public void OnChanged(RecordedRead read)
    {
        if (_readsLeft.Count == MaxKeys)
            _readsLeft.Clear();
        _readsLeft[read.Key] = ValidReadsNeeded;
    }

    public void OnUnchanged(ReadSet reads)
    {
        foreach (var read in reads.Reads)
        {
            if (_readsLeft.Remove(read.Key, out var left) && left > 1)
                _readsLeft.Add(read.Key, left - 1);
        }
    }
}
