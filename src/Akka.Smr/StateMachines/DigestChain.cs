using System.Buffers.Binary;
using System.Security.Cryptography;
using Akka.Shared;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.StateMachines;

/// <summary>
/// A running SHA-256 over the id, hash and outcome of every applied entry. Entries are collected into blocks, and each block is hashed
/// together with the previous digest. Block boundaries depend only on the entries, never on how they were batched, so the digest at an
/// index is the same on every replica. The digest is compared between replicas and stored in snapshots, so its result for a given input
/// must never change.
/// </summary>
internal sealed class DigestChain
{
    /// <summary>The size of a digest in bytes.</summary>
    public const int DigestBytes = SHA256.HashSizeInBytes;

    /// <summary>After this many further entries, <see cref="Saved"/> no longer holds an entry's reply or events.</summary>
    public const int MaxSavedEntries = (BlockBytes / RecordBytes) + 1;

    private const int BlockBytes = 4096;

    // A longer payload is represented by its hash, which bounds the size of a block.
    private const int MaxInlineBytes = 512;

    // These mark other records in place of an outcome kind. The values enter digests, so no reply may ever use them.
    private const ReplyKind ScheduledWorkKind = (ReplyKind)255;
    private const ReplyKind TableChangesKind = (ReplyKind)254;
    private const int RecordBytes = (3 * sizeof(long)) + 1 + sizeof(int);

    // The digest of all previous blocks, followed by the entries of the incomplete block. It grows on demand, because most of a thousand
    // groups may apply few entries.
    private byte[] _buffer = new byte[DigestBytes];
    private int _length = DigestBytes;
    private uint _resultHash;

    /// <summary>The bytes that a snapshot must store to resume the chain.</summary>
    public ReadOnlySpan<byte> Saved => _buffer.AsSpan(0, _length);

    /// <summary>
    /// Appends an entry's changes to the scheduled work, after the entry itself. Most entries make no such change and add no record.
    /// </summary>
    public void AppendScheduledWork(Entry entry, ReadOnlySpan<byte> changes) => Append(entry, ScheduledWorkKind, changes);

    /// <summary>Appends the <see cref="Tables.ChangeDigest"/> of a validator's entry.</summary>
    public void AppendTableChanges(Entry entry, ulong sum)
    {
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, sum);
        Append(entry, TableChangesKind, bytes);
    }

    /// <summary>Appends an entry and its outcome.</summary>
    public void Append(Entry entry, ReplyKind kind, ReadOnlySpan<byte> payload)
    {
        if (payload.Length <= MaxInlineBytes)
        {
            AppendHashed(entry, kind, payload.Length, payload);
            return;
        }

        Span<byte> hash = stackalloc byte[DigestBytes];
        SHA256.HashData(payload, hash);
        AppendHashed(entry, kind, payload.Length, hash);
    }

    /// <summary>
    /// Appends an entry whose payload is given by its length and its SHA-256. For a short payload, pass the payload instead of the hash.
    /// </summary>
    public void AppendHashed(Entry entry, ReplyKind kind, int length, ReadOnlySpan<byte> hash)
    {
        Reserve(_length + RecordBytes + hash.Length);
        var record = _buffer.AsSpan(_length);
        BinaryPrimitives.WriteInt64LittleEndian(record, entry.Index.Value);
        BinaryPrimitives.WriteInt64LittleEndian(record[8..], entry.Term.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(record[16..], entry.Hash);
        record[24] = (byte)kind;
        BinaryPrimitives.WriteInt32LittleEndian(record[25..], length);
        hash.CopyTo(record[RecordBytes..]);
        _resultHash = ~Crc32C.Add(~_resultHash, record[24..(RecordBytes + hash.Length)]);
        _length += RecordBytes + hash.Length;
        if (_length < DigestBytes + BlockBytes)
            return;
        Digest().CopyTo(_buffer, 0);
        _length = DigestBytes;
    }

    /// <summary>
    /// Returns the CRC-32C of the outcomes that were appended since the last call. Receipts store it, so it must never change either.
    /// </summary>
    public uint TakeResultHash()
    {
        var hash = _resultHash;
        _resultHash = 0;
        return hash;
    }

    /// <summary>Returns the digest as of the last appended entry.</summary>
    public byte[] Digest() => SHA256.HashData(Saved);

    /// <summary>Resumes from saved bytes. Throws <see cref="InvalidDataException"/> if their length is invalid.</summary>
    public void Load(ReadOnlySpan<byte> saved)
    {
        if (saved.Length is < DigestBytes or >= DigestBytes + BlockBytes)
            throw new InvalidDataException($"The saved digest chain has an invalid length of {saved.Length} bytes.");
        Reserve(saved.Length);
        saved.CopyTo(_buffer);
        _length = saved.Length;
    }

    /// <summary>Resets the chain to its state before any entry was applied.</summary>
    public void Reset()
    {
        _buffer.AsSpan(0, DigestBytes).Clear();
        _length = DigestBytes;
    }

    private void Reserve(int bytes)
    {
        if (bytes > _buffer.Length)
            Array.Resize(ref _buffer, Math.Min(2 * bytes, DigestBytes + BlockBytes + RecordBytes + MaxInlineBytes));
    }
}
