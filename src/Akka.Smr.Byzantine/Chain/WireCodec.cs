using Akka.Smr.Byzantine.Consensus;
using Akka.Smr.Ledger.Verification;
using Google.Protobuf;

namespace Akka.Smr.Byzantine.Chain;

/// <summary>Converts between the core's types and their protobuf messages.</summary>
internal static class WireCodec
{
    /// <summary>True for the exceptions with which the parsers of this package report malformed input.</summary>
    public static bool IsMalformed(Exception thrown) =>
        thrown is InvalidDataException or InvalidProtocolBufferException or InvalidJsonException or LedgerVerificationException;

    /// <summary>Wraps bytes that never change again, without copying them.</summary>
    public static ByteString Wrap(ReadOnlyMemory<byte> bytes) => UnsafeByteOperations.UnsafeWrap(bytes);

    public static string ToJson(IMessage message) => new JsonFormatter(JsonFormatter.Settings.Default.WithIndentation()).Format(message);

    public static ByteString ToWire(this Hash hash) => Wrap(hash.ToArray());

    public static Wire.Frame ToFrame(this Message message) => message switch
    {
        Vote vote => new() { Vote = vote.ToWire() },
        Proposal proposal => new() { Proposal = proposal.ToWire() },
        _ => new() { Certified = ((Certified)message).ToWire() },
    };

    /// <summary>Returns the core's message in a frame, or null for any other frame.</summary>
    public static Message? ReadMessage(this Wire.Frame frame) =>
        frame.Vote?.Read() ?? frame.Proposal?.Read() ?? (Message?)frame.Certified?.Read();

    public static Wire.Vote ToWire(this Vote vote) => new()
    {
        Height = vote.Height,
        Round = vote.Round,
        Phase = (uint)vote.Phase,
        Value = vote.Value.ToWire(),
        Signer = vote.Signer,
        Signature = Wrap(vote.Signature),
    };

    public static Vote Read(this Wire.Vote? vote) => vote is { Phase: >= (uint)Phase.Propose and <= (uint)Phase.Precommit }
        ? new(new Statement(vote.Height, vote.Round, (Phase)vote.Phase, Hash.Read(vote.Value.Span)), vote.Signer, vote.Signature.Memory)
        : throw new InvalidDataException("A vote is missing, or has an unknown phase.");

    public static Wire.Certified ToWire(this Certified certified) =>
        new() { Votes = { VotesOf(certified.Certificate) }, Block = Wrap(certified.Value?.Bytes ?? default) };

    public static Certified Read(this Wire.Certified certified) =>
        new(ReadCertificate(certified.Votes), certified.Block.IsEmpty ? null : new Value(certified.Block.Memory));

    public static Wire.StoredVotes ToWire(this VoteRecord record, Hash genesis) => new()
    {
        Genesis = genesis.ToWire(),
        Height = record.Height,
        Round = record.Round,
        Proposal = record.Proposal?.ToWire(),
        Prevote = record.Prevote?.ToWire(),
        Precommit = record.Precommit?.ToWire(),
        Lock = record.Lock?.ToWire(),
        Valid = record.Valid?.ToWire(),
        RoundEnd = { VotesOf(record.RoundEnd) },
    };

    public static VoteRecord Read(this Wire.StoredVotes record) => new(record.Height)
    {
        Round = record.Round,
        Proposal = record.Proposal?.Read(),
        Prevote = record.Prevote?.Read(),
        Precommit = record.Precommit?.Read(),
        Lock = record.Lock?.Read(),
        Valid = record.Valid?.Read(),
        RoundEnd = record.RoundEnd.Count > 0 ? ReadCertificate(record.RoundEnd) : null,
    };

    private static Wire.Proposal ToWire(this Proposal proposal) =>
        new() { Vote = proposal.Vote.ToWire(), Block = Wrap(proposal.Value.Bytes), Prevotes = { VotesOf(proposal.Prevotes) } };

    private static Proposal Read(this Wire.Proposal proposal) =>
        new(proposal.Vote.Read(), new Value(proposal.Block.Memory), proposal.Prevotes.Count > 0 ? ReadCertificate(proposal.Prevotes)
            : null);

    private static IEnumerable<Wire.Vote> VotesOf(Certificate? certificate) => (certificate?.Votes ?? []).Select(ToWire);

    private static Certificate ReadCertificate(IEnumerable<Wire.Vote> votes) => new([.. votes.Take(Limits.MaxValidators).Select(Read)]);
}
