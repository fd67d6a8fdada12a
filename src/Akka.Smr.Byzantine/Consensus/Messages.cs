namespace Akka.Smr.Byzantine.Consensus;

/// <summary>The steps of a round. The numbers are signed, so they never change.</summary>
internal enum Phase : byte
{
    Propose = 1,
    Prevote = 2,
    Precommit = 3,
}

/// <summary>A block as the core sees it: opaque bytes and their hash.</summary>
internal sealed class Value(ReadOnlyMemory<byte> bytes)
{
    public ReadOnlyMemory<byte> Bytes { get; } = bytes;

    public Hash Id { get; } = Hash.Of(bytes.Span);
}

/// <summary>The signed content. An honest validator signs at most one value for each height, round and phase.</summary>
internal readonly record struct Statement(long Height, int Round, Phase Phase, Hash Value);

/// <summary>A message between the cores of one height.</summary>
internal closed record Message
{
    public abstract long Height { get; }
}

/// <summary>A signed statement. The signer is a position in the committee of its height.</summary>
internal sealed record Vote(Statement Statement, int Signer, ReadOnlyMemory<byte> Signature) : Message
{
    public override long Height => Statement.Height;

    public int Round => Statement.Round;

    public Phase Phase => Statement.Phase;

    public Hash Value => Statement.Value;
}

/// <summary>A proposer's value. One that is proposed again comes with its prevotes, whose round is the paper's valid round.</summary>
internal sealed record Proposal(Vote Vote, Value Value, Certificate? Prevotes) : Message
{
    public override long Height => Vote.Height;
}

/// <summary>A forwarded quorum, with the value for which all its votes are, if the sender has it.</summary>
internal sealed record Certified(Certificate Certificate, Value? Value) : Message
{
    public override long Height => Certificate.Height;

    public int Round => Certificate.Round;

    /// <summary>True if this proves that the value was decided at the committee's height.</summary>
    public bool IsDecisionOf(ICommittee committee) =>
        Certificate.Phase == Phase.Precommit && Value is not null && Value.Id == Certificate.Value && Certificate.IsValid(committee);
}
