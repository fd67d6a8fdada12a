using System.Buffers.Binary;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.StateMachines.Snapshots;

/// <summary>
/// Encodes the forks in a snapshot's header: their number (int32), and for each the earlier group's id (16 bytes) and epoch, the start and
/// the end of the gap, the term before it (int64 each), and one byte of flags. Then follows a <see cref="KeptLogCodec">kept log</see> for
/// each fork with flag 4.
/// </summary>
internal static class ForkHistoryCodec
{
    private const int IdBytes = 16;
    private const int ForkBytes = IdBytes + (4 * sizeof(long)) + 1;
    private const byte IdleFlag = 1;
    private const byte MergedFlag = 2;
    private const byte KeptFlag = 4;

    public static int SizeOf(ForkHistory history) =>
        sizeof(int) + history.Forks.Sum(static fork => ForkBytes + (fork.Kept is { } kept ? KeptLogCodec.SizeOf(kept) : 0));

    public static void Write(ForkHistory history, Span<byte> destination)
    {
        BinaryPrimitives.WriteInt32LittleEndian(destination, history.Forks.Count);
        var bytes = destination[sizeof(int)..];
        foreach (var fork in history.Forks)
        {
            _ = fork.Earlier.Id.TryWriteBytes(bytes);
            BinaryPrimitives.WriteInt64LittleEndian(bytes[16..], fork.Earlier.Epoch);
            BinaryPrimitives.WriteInt64LittleEndian(bytes[24..], fork.Gap.After);
            BinaryPrimitives.WriteInt64LittleEndian(bytes[32..], fork.Gap.UpTo);
            BinaryPrimitives.WriteInt64LittleEndian(bytes[40..], fork.Gap.AfterTerm);
            bytes[ForkBytes - 1] = (byte)((fork.IsAfterIdleGroup ? IdleFlag : 0) | (fork.IsMerged ? MergedFlag : 0));
            bytes[ForkBytes - 1] |= fork.Kept is null ? (byte)0 : KeptFlag;
            bytes = bytes[ForkBytes..];
        }

        foreach (var kept in history.Forks.Select(static fork => fork.Kept).OfType<KeptLog>())
            KeptLogCodec.Write(kept, ref bytes);
    }

    /// <summary>Reads the forks at the start of the bytes. Throws <see cref="InvalidDataException"/> for invalid input.</summary>
    public static ForkHistory Read(ReadOnlySpan<byte> source)
    {
        var count = source.Length < sizeof(int) ? 0 : BinaryPrimitives.ReadInt32LittleEndian(source);
        if (count < 1 || count > (source.Length - sizeof(int)) / ForkBytes)
            throw new InvalidDataException("The snapshot's list of forks is truncated.");
        var forks = new Fork[count];
        var keptLogs = source[(sizeof(int) + (count * ForkBytes))..];
        for (var i = 0; i < count; i++)
        {
            var bytes = source.Slice(sizeof(int) + (i * ForkBytes), ForkBytes);
            if ((bytes[^1] & ~(IdleFlag | MergedFlag | KeptFlag)) != 0)
                throw new InvalidDataException("The snapshot has a fork that this version of Akka.Smr does not support.");
            var earlier = new GroupId(new Guid(bytes[..IdBytes]), Number(bytes[16..]));
            var gap = new RestoreIndexGap(Number(bytes[24..]), Number(bytes[32..])) { AfterTerm = Number(bytes[40..]) };
            forks[i] = new Fork(earlier, gap)
            {
                IsAfterIdleGroup = (bytes[^1] & IdleFlag) != 0,
                IsMerged = (bytes[^1] & MergedFlag) != 0,
                Kept = (bytes[^1] & KeptFlag) != 0 ? KeptLogCodec.Read(ref keptLogs) : null,
            };
        }

        return new ForkHistory(forks);
    }

    private static long Number(ReadOnlySpan<byte> bytes) => BinaryPrimitives.ReadInt64LittleEndian(bytes);
}
