using System.Buffers.Binary;
using Akka.Smr.Raft.Log;
using Akka.Smr.Values.Canonical;

namespace Akka.Smr.Protocol.Records;

/// <summary>The kind of a receipt entry.</summary>
internal enum ReceiptKind : byte
{
    /// <summary>The leader's results for a range of entries. From here on, all commands get a receipt. The range may be empty.</summary>
    Results = 1,

    /// <summary>No more receipts follow, because the leader's settings disable them.</summary>
    End = 2,

    /// <summary>An operator has accepted the leader's changed results. The leader's state replaces that of every other member.</summary>
    Acceptance = 3,
}

/// <summary>
/// The payload of an <see cref="EntryKind.Receipt"/>: the kind (one byte), a number (int64), and one hash (uint32) for each entry of a
/// range, all little-endian. The hash is zero for an entry that ran no command.
/// </summary>
/// <param name="Kind">The kind of the receipt.</param>
/// <param name="Number">The first index of the range, or the random id of an acceptance.</param>
/// <param name="Hashes">The encoded hashes.</param>
internal readonly record struct Receipt(ReceiptKind Kind, long Number, ReadOnlyMemory<byte> Hashes)
{
    private const int HeaderBytes = 1 + sizeof(long);

    // Replaces the kind Results if a count (uint32) and that many ZeroMembers precede the hashes. Only strict entries have any.
    private const byte ResultsWithZeroMembers = 4;

    // Added to the kind of results if the leader's runtime (uint32) follows the number.
    private const byte HasRuntime = 128;

    /// <summary>The last index of the range.</summary>
    public long Last => Number + (Hashes.Length / sizeof(uint)) - 1;

    /// <summary>The leader's zero members of the unset enums in these results; null if there are none.</summary>
    public ZeroMember[]? ZeroMembers { get; private init; }

    /// <summary>The leader's major version of .NET; zero if it is not recorded.</summary>
    public int Runtime { get; private init; }

    /// <summary>Returns the size of a receipt without its hashes.</summary>
    public static int BytesBeforeHashes(int zeroMembers, int runtime) =>
        HeaderBytes + (runtime == 0 ? 0 : sizeof(uint)) + (zeroMembers == 0 ? 0 : sizeof(uint) + (zeroMembers * ZeroMember.Bytes));

    public static byte[] Encode(
        ReceiptKind kind, long number = 0, ReadOnlySpan<uint> hashes = default, ReadOnlySpan<ZeroMember> zeroMembers = default,
        int runtime = 0)
    {
        var bytes = new byte[BytesBeforeHashes(zeroMembers.Length, runtime) + (hashes.Length * sizeof(uint))];
        var length = HeaderBytes;
        bytes[0] = zeroMembers.IsEmpty ? (byte)kind : ResultsWithZeroMembers;
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(1), number);
        if (runtime != 0)
        {
            bytes[0] |= HasRuntime;
            Append((uint)runtime);
        }

        if (!zeroMembers.IsEmpty)
            Append((uint)zeroMembers.Length);
        foreach (var (subject, name) in zeroMembers)
        {
            Append(subject);
            Append(name);
        }

        foreach (var hash in hashes)
            Append(hash);
        return bytes;

        void Append(uint value)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(length), value);
            length += sizeof(uint);
        }
    }

    /// <summary>Returns the receipt in an entry; null if the entry is not a valid receipt.</summary>
    public static Receipt? In(Entry entry)
    {
        var bytes = entry.Payload.Span;
        if (entry.Kind != EntryKind.Receipt || bytes.Length < HeaderBytes || (bytes.Length - HeaderBytes) % sizeof(uint) != 0)
            return null;
        var (number, rest) = (BinaryPrimitives.ReadInt64LittleEndian(bytes[1..]), entry.Payload[HeaderBytes..]);
        if ((ReceiptKind)bytes[0] is ReceiptKind.End or ReceiptKind.Acceptance)
            return new Receipt((ReceiptKind)bytes[0], number, rest);
        var kind = bytes[0] & ~HasRuntime;
        var runtime = 0;
        if (kind != bytes[0])
        {
            if (rest.IsEmpty)
                return null;
            runtime = (int)NumberAt(rest, 0);
            rest = rest[sizeof(uint)..];
        }

        if (kind == (int)ReceiptKind.Results)
            return new Receipt(ReceiptKind.Results, number, rest) { Runtime = runtime };
        var count = rest.IsEmpty ? 0 : NumberAt(rest, 0);
        if (kind != ResultsWithZeroMembers || count == 0 || count > (rest.Length - sizeof(uint)) / ZeroMember.Bytes)
            return null;
        var members = new ZeroMember[count];
        for (var i = 0; i < members.Length; i++)
            members[i] = new ZeroMember(NumberAt(rest, (2 * i) + 1), NumberAt(rest, (2 * i) + 2));
        var hashes = rest[(sizeof(uint) + (members.Length * ZeroMember.Bytes))..];
        return new Receipt(ReceiptKind.Results, number, hashes) { ZeroMembers = members, Runtime = runtime };
    }

    /// <summary>Returns the receipts among these entries that hold at least one hash.</summary>
    public static List<Receipt> AllIn(ReadOnlySpan<Entry> entries)
    {
        List<Receipt> receipts = [];
        foreach (var entry in entries)
        {
            if (In(entry) is { Kind: ReceiptKind.Results, Hashes.IsEmpty: false } receipt)
                receipts.Add(receipt);
        }

        return receipts;
    }

    /// <summary>Returns the receipts that a log which ends at this index lacks for its own entries.</summary>
    public static IEnumerable<Entry> After(LogIndex last, IEnumerable<Entry> entries) => entries.Where(entry =>
        entry.Index > last && In(entry) is { Kind: ReceiptKind.Results, Hashes.IsEmpty: false } receipt && receipt.Number <= last.Value);

    /// <summary>Returns the hash of an entry; null if the index is outside the range.</summary>
    public uint? HashAt(long index) => index < Number || index > Last ? null : NumberAt(Hashes, (int)(index - Number));

    /// <summary>Returns true if the leader had another member for the same subject. A value without a name may have got one.</summary>
    public bool Contradicts(ZeroMember own)
    {
        var isListed = false;
        foreach (var (subject, name) in ZeroMembers ?? [])
        {
            if (subject == own.Subject && (name == own.Name || name == 0))
                return false;
            isListed |= subject == own.Subject;
        }

        return isListed;
    }

    private static uint NumberAt(ReadOnlyMemory<byte> numbers, int index) =>
        BinaryPrimitives.ReadUInt32LittleEndian(numbers.Span[(index * sizeof(uint))..]);
}
