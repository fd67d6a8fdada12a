using System.Text;
using Akka.Smr.Byzantine.Consensus;

namespace Akka.Smr.Byzantine.Tests.Core;

/// <summary>A committee without cryptography, in which an empty signature is valid. Values that start with "bad" are invalid.</summary>
internal sealed record TestCommittee(int Count, int Self, Func<int, int> Proposer, string Name) : ICommittee, IValueSource
{
    public long Height => 1;

    public static Value ValueOf(string text) => new(Encoding.UTF8.GetBytes(text));

    public static Vote VoteOf(int signer, int round, Phase phase, Value? value) =>
        new(new Statement(1, round, phase, value?.Id ?? Hash.Nil), signer, default);

    public int ProposerOf(int round) => Proposer(round);

    public Vote Sign(Statement statement) => new(statement, Self, default);

    public bool IsSigned(Vote vote) => vote.Signature.IsEmpty;

    public Value Create(int round) => ValueOf($"{Name} in {round}");

    public bool IsValid(Value value, int round) => !value.Bytes.Span.StartsWith("bad"u8);
}
