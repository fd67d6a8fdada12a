using System.Buffers.Binary;

namespace Akka.Persistence.Log.Storage;

/// <summary>
/// Detects corruption in a SQLite write-ahead log that was left by a crash. SQLite stops at the first frame with a wrong checksum and
/// treats everything after it as never written. But a transaction starts only after the previous one was flushed, so a broken frame that is
/// followed by a later transaction was written correctly and acknowledged. Only the last transaction can have been torn by the crash, and
/// it was not acknowledged. See https://sqlite.org/fileformat2.html#the_write_ahead_log.
/// </summary>
internal static class WriteAheadLog
{
    private const int HeaderBytes = 32;
    private const int FrameHeaderBytes = 24;
    private const uint MinPageBytes = 512;
    private const uint MaxPageBytes = 65_536;
    private const uint Magic = 0x377f0682;

    /// <summary>Returns a description of the corruption, or null if there is none.</summary>
    public static string? FindCorruption(ReadOnlySpan<byte> log)
    {
        if (log.Length < HeaderBytes || !log[..HeaderBytes].ContainsAnyExcept((byte)0))
            return null;
        var magic = Word(log, 0);
        var isBigEndian = magic == Magic + 1;
        var sum = Sum(default, log[..24], isBigEndian);
        var pageBytes = Word(log, 8);
        if ((magic & ~1u) != Magic || sum != SumAt(log, 24) || pageBytes is < MinPageBytes or > MaxPageBytes || !uint.IsPow2(pageBytes))
            return "the header of its write-ahead log is invalid";

        var frameBytes = FrameHeaderBytes + (int)pageBytes;
        var frames = (log.Length - HeaderBytes) / frameBytes;
        for (var i = 0; i < frames; i++)
        {
            var frame = log.Slice(HeaderBytes + i * frameBytes, frameBytes);
            sum = SumOf(frame, sum, isBigEndian);
            if (HasCurrentSalts(frame, log) && sum == SumAt(frame, 16))
                continue;
            return HasLaterTransaction(log, i, frameBytes, sum, isBigEndian)
                ? $"frame {i + 1} of its write-ahead log is invalid, but valid frames follow it"
                : null;
        }

        return null;
    }

    /// <summary>Returns true if a valid frame follows the end of the transaction that contains the broken frame.</summary>
    private static bool HasLaterTransaction(ReadOnlySpan<byte> log, int broken, int frameBytes, (uint, uint) sum, bool isBigEndian)
    {
        // The corruption may be in the frame's own checksum. The next frame then chains from the computed checksum.
        var before = log.Slice(HeaderBytes + broken * frameBytes, frameBytes);
        var hasEnded = IsCommit(before);
        for (var start = HeaderBytes + (broken + 1) * frameBytes; start + frameBytes <= log.Length; start += frameBytes)
        {
            var frame = log.Slice(start, frameBytes);
            var stored = SumAt(frame, 16);
            var isGood = HasCurrentSalts(frame, log)
                && (SumOf(frame, SumAt(before, 16), isBigEndian) == stored || SumOf(frame, sum, isBigEndian) == stored);
            if (isGood && hasEnded)
                return true;
            sum = stored;
            hasEnded |= HasCurrentSalts(frame, log) && IsCommit(frame);
            before = frame;
        }

        return false;
    }

    /// <summary>
    /// Returns true if a frame has the log's current salts. Frames with other salts are from an earlier cycle and are already in the
    /// database.
    /// </summary>
    private static bool HasCurrentSalts(ReadOnlySpan<byte> frame, ReadOnlySpan<byte> log) =>
        frame.Slice(8, 8).SequenceEqual(log.Slice(16, 8));

    private static bool IsCommit(ReadOnlySpan<byte> frame) => Word(frame, 4) != 0;

    private static uint Word(ReadOnlySpan<byte> bytes, int at) => BinaryPrimitives.ReadUInt32BigEndian(bytes[at..]);

    private static (uint, uint) SumAt(ReadOnlySpan<byte> bytes, int at) => (Word(bytes, at), Word(bytes, at + 4));

    private static (uint, uint) SumOf(ReadOnlySpan<byte> frame, (uint, uint) before, bool isBigEndian) =>
        Sum(Sum(before, frame[..8], isBigEndian), frame[FrameHeaderBytes..], isBigEndian);

    private static (uint, uint) Sum((uint, uint) before, ReadOnlySpan<byte> bytes, bool isBigEndian)
    {
        var (first, second) = before;
        for (var i = 0; i < bytes.Length; i += 8)
        {
            first += (isBigEndian ? Word(bytes, i) : BinaryPrimitives.ReadUInt32LittleEndian(bytes[i..])) + second;
            second += (isBigEndian ? Word(bytes, i + 4) : BinaryPrimitives.ReadUInt32LittleEndian(bytes[(i + 4)..])) + first;
        }

        return (first, second);
    }
}
