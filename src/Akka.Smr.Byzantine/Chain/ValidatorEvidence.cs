using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Byzantine.Consensus;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Runtime;

namespace Akka.Smr.Byzantine;

/// <summary>Two conflicting votes with one validator's signatures. An instance has been verified against its genesis.</summary>
public sealed class ValidatorEvidence
{
    // Two votes take less than a thousand characters.
    internal const int MaxLength = 64 << 10;

    private readonly Vote _first;
    private readonly Vote _second;

    internal ValidatorEvidence(VerifyingKey key, Vote first, Vote second) => (Key, _first, _second) = (key, first, second);

    /// <summary>The key that signed both votes, with its name in the roster.</summary>
    public VerifyingKey Key { get; }

    /// <summary>The height of the votes.</summary>
    public long Height => _first.Height;

    /// <summary>The round of the votes.</summary>
    public int Round => _first.Round;

    /// <summary>Parses and verifies the result of <see cref="ToJson"/>, without contacting any validator.</summary>
    /// <exception cref="InvalidDataException">The text proves nothing about a validator of this genesis.</exception>
    public static ValidatorEvidence Verify(string json, Genesis genesis)
    {
        try
        {
            return Verify(Wire.Evidence.Parser.ParseJson(BoundedText.Check(json, MaxLength)), genesis.Signatures, genesis.Memberships);
        }
        catch (Exception thrown) when (WireCodec.IsMalformed(thrown))
        {
            throw new InvalidDataException($"The evidence is invalid. {thrown.Message}", thrown);
        }
    }

    /// <summary>Returns the content of an evidence file.</summary>
    public string ToJson() => WireCodec.ToJson(ToWire());

    /// <inheritdoc />
    public override string ToString() => $"{Key.Name} signed two values in the {_first.Phase} step of height {Height}, round {Round}.";

    internal static ValidatorEvidence Verify(Wire.Evidence evidence, Signatures signatures, IEnumerable<Membership> known)
    {
        // Anyone can give a key any name, so the name comes from the roster.
        var key = known.SelectMany(static one => one.Validators).FirstOrDefault(VerifyingKey.Parse(evidence.Key).Equals)
            ?? throw new InvalidDataException("Its key is not a validator's. Use the group's latest genesis file.");
        var (first, second) = (evidence.First.Read(), evidence.Second.Read());
        if (first.Value == second.Value || first.Statement != second.Statement with { Value = first.Value })
            throw new InvalidDataException("Its votes do not conflict.");
        return new[] { first, second }.All(vote => key.Verify(signatures.OfVote(vote.Statement), vote.Signature.Span))
            ? new ValidatorEvidence(key, first, second)
            : throw new InvalidDataException($"{key.Name} has not signed both votes for this group.");
    }

    internal Wire.Evidence ToWire() => new() { Key = $"{Key}", First = _first.ToWire(), Second = _second.ToWire() };
}
