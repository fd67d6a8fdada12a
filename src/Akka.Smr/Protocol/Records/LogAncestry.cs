using System.Runtime.Serialization;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Log;
using Google.Protobuf;

namespace Akka.Smr.Protocol.Records;

/// <summary>The elections and forks that have led to a log. They tell a group from a copy of its volumes, which has the same id.</summary>
/// <param name="Lineage">The terms since the last fork.</param>
/// <param name="Gaps">The indexes that the forks have abandoned.</param>
internal sealed record LogAncestry(LogLineage Lineage, IReadOnlyList<RestoreIndexGap> Gaps)
{
    public byte[] Encode() => new Serialization.Proto.LogAncestry
    {
        Lineage = { Lineage.Starts.ToArray().Select(CoreMessages.ToProto) },
        Gaps = { Gaps.Select(static gap => new Serialization.Proto.IndexGap { After = gap.After, UpTo = gap.UpTo, Term = gap.AfterTerm }) },
    }.ToByteArray();

    /// <summary>Empty bytes give an ancestry that contradicts nothing. Malformed ones cause <see cref="InvalidDataException"/>.</summary>
    public static LogAncestry Read(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            var message = Serialization.Proto.LogAncestry.Parser.Read(bytes);
            return new LogAncestry(
                CoreMessages.ToLineage(message.Lineage),
                [.. message.Gaps.Select(static gap => new RestoreIndexGap(gap.After, gap.UpTo) { AfterTerm = gap.Term })]);
        }
        catch (SerializationException malformed)
        {
            throw new InvalidDataException($"The backup's list of terms is corrupt. {malformed.Message}", malformed);
        }
    }
}
