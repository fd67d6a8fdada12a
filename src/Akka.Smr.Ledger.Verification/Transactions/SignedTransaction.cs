using System.Buffers.Binary;
using System.Security.Cryptography;
using Akka.Smr.Ledger.Verification.Formats;
using Google.Protobuf;

namespace Akka.Smr.Ledger.Verification.Transactions;

/// <summary>A parsed <see cref="Envelope"/>, with the rules by which replicas and auditors validate it.</summary>
internal sealed class SignedTransaction
{
    public const int MaxBytes = LedgerEntry.MaxBytes - 64;
    public const int MaxKeyLength = 1024;

    /// <summary>The maximum sum of the limits of all reads, which bounds the work of a validation.</summary>
    public const int MaxRowsRead = 10_000;

    private readonly ByteString _bytes;
    private readonly Envelope _envelope;

    /// <summary>Parses an envelope, or throws <see cref="InvalidProtocolBufferException"/>.</summary>
    public SignedTransaction(ByteString bytes)
    {
        (_bytes, _envelope) = (bytes, Envelope.Parser.ParseFrom(bytes));
        (Proposal, Execution) = (Proposal.Parser.ParseFrom(_envelope.Proposal), Execution.Parser.ParseFrom(_envelope.Execution));
        Id = SHA256.HashData(_envelope.Proposal.Span);
    }

    /// <summary>The hash of the proposal.</summary>
    public byte[] Id { get; }

    public Proposal Proposal { get; }

    public Execution Execution { get; }

    // A note has no zero byte, so neither signature is valid for a checkpoint.
    public static byte[] ProposalMessage(ByteString proposal) => [.. "akka.smr/proposal@v1\0"u8, .. proposal.Span];

    public static byte[] EndorsementMessage(ByteString execution) => [.. "akka.smr/endorsement@v1\0"u8, .. execution.Span];

    public static ByteString DigestOf(IEnumerable<(string Key, byte[] ValueHash)> rows)
    {
        using var digest = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var (key, valueHash) in rows)
        {
            digest.AppendData(SHA256.HashData(TextFormat.Utf8.GetBytes(key)));
            digest.AppendData(valueHash);
        }

        return UnsafeByteOperations.UnsafeWrap(digest.GetHashAndReset());
    }

    public static (SignedTransaction Transaction, int ChangedRead) FromEntry(ReadOnlySpan<byte> entry)
    {
        var body = entry[ReservedEntries.TransactionHeader.Length..];
        var envelope = BinaryPrimitives.TryReadUInt16BigEndian(body, out var changedRead) ? body[sizeof(ushort)..] : [];
        return (new SignedTransaction(ByteString.CopyFrom(envelope)), changedRead);
    }

    /// <summary>Returns the header, the result of <see cref="FindChangedRead"/> in two bytes, and the envelope as it was sent.</summary>
    public byte[] ToEntry(int changedRead) =>
        [.. ReservedEntries.TransactionHeader, (byte)(changedRead >> 8), (byte)changedRead, .. _bytes.Span];

    public bool IsFor(string origin, LedgerPolicy policy) => Proposal.Origin == origin && Execution.PolicyVersion == policy.Version;

    /// <summary>Returns why a policy does not admit the proposal's client; null if it does.</summary>
    public string? FindClientViolation(LedgerPolicy policy)
    {
        if (Proposal.Client.Length == 0)
            return policy.Clients.Count == 0 ? null : "The policy admits only its listed clients. Sign the transaction with such a key.";
        var key = policy.Clients.FirstOrDefault(client => client.Name == Proposal.Client);
        return key?.Verify(ProposalMessage(_envelope.Proposal), _envelope.ClientSignature.Span) == true
            ? null
            : "The transaction is not signed by a client of the policy. Add a client line for its key.";
    }

    /// <summary>Returns why the transaction exceeds a limit or lacks a signature; null if it is valid.</summary>
    public string? FindViolation(LedgerPolicy policy)
    {
        if (_bytes.Length > MaxBytes || Execution.Reads.Sum(static read => Math.Max(1L, (uint)read.Limit)) > MaxRowsRead
            || Execution.Reads.Any(static read => Math.Max(read.Key.Length, read.End.Length) > MaxKeyLength)
            || Execution.Writes.Any(static write => write.Key.Length > MaxKeyLength))
            return $"The transaction exceeds {MaxBytes} bytes, {MaxRowsRead} rows read or {MaxKeyLength} characters in a key. Split it.";
        if (!Execution.ProposalHash.Span.SequenceEqual(Id))
            return "The endorsements are for another proposal.";
        var message = EndorsementMessage(_envelope.Execution);
        var count = policy.Endorsers.Count(key => _envelope.Endorsements.FirstOrDefault(one => one.Endorser == key.Name) is { } found
            && key.Verify(message, found.Signature.Span));
        return count < policy.EndorsementQuorum
            ? $"The transaction has valid signatures of {count} endorsers, but the policy requires {policy.EndorsementQuorum}."
            : FindClientViolation(policy);
    }

    /// <summary>Returns the number, from 1, of the first read that has another digest now; zero if there is none.</summary>
    public int FindChangedRead(Func<StateRead, ByteString> repeat)
    {
        foreach (var (index, read) in Execution.Reads.Index())
        {
            if (repeat(read) != read.Digest)
                return index + 1;
        }

        return 0;
    }
}
