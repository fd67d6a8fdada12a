using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;

namespace Akka.Smr.Ledger.Protos;

/// <summary>The bytes that a key signs to authenticate a command. A note has no zero byte, so none of them is a checkpoint.</summary>
internal static class Statements
{
    public static byte[] OfVote(ByteString vote) => [.. "akka.smr/vote@v1\0"u8, .. vote.Span];

    public static byte[] OfApproval(ByteString policyHash) => [.. "akka.smr/approval@v1\0"u8, .. policyHash.Span];

    /// <summary>Identifies a round, so that a vote for it counts in no other copy of the ledger that has a different one.</summary>
    public static ByteString OfRound(Head head) =>
        HashOf($"{head.Origin} {head.ForkIndex} {head.Round?.Number} {head.Round?.Size} {string.Join(',', head.Round?.Roster ?? [])}");

    public static ByteString HashOf(SourcePosition position) =>
        HashOf(string.Join(',', position.Feeds.Select(static at => $"{at.Feed} {at.Sequence} {at.Timestamp}")));

    public static ByteString HashOf(string text) => ByteString.CopyFrom(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
}
