using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;

namespace Akka.Smr.Cli.Import;

/// <summary>All of etcd's entries in a span.</summary>
/// <param name="From">The start of the span.</param>
/// <param name="Next">The start of the next page; empty on the last.</param>
/// <param name="Entries">The entries, in key order.</param>
/// <param name="KeysLeft">The number of keys after the span.</param>
internal sealed record KeyPage(ByteString From, ByteString Next, IReadOnlyList<KeyValue> Entries, long KeysLeft)
{
    private const int StepBytes = 512 << 10;

    public KeySpan Span => new() { Key = From, RangeEnd = Next.IsEmpty ? KeyBytes.Zero : Next };

    /// <summary>Splits entries into batches for one step each. There is at least one batch.</summary>
    public static List<List<KeyValue>> Batches(IEnumerable<KeyValue> entries)
    {
        List<List<KeyValue>> batches = [[]];
        var bytes = 0;
        foreach (var entry in entries)
        {
            if (bytes >= StepBytes)
            {
                batches.Add([]);
                bytes = 0;
            }

            batches[^1].Add(entry);
            bytes += entry.CalculateSize();
        }

        return batches;
    }
}
