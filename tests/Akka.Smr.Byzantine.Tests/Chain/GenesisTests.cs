using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Byzantine.Consensus;
using Akka.Smr.Byzantine.Tests.Support;
using Akka.Smr.Ledger.Verification;
using Xunit;

namespace Akka.Smr.Byzantine.Tests.Chain;

public sealed class GenesisTests
{
    private static readonly ValidatorRoster Roster = Parties.Roster();
    private static readonly Genesis Genesis = Genesis.Create("counter", Roster, DateTimeOffset.UnixEpoch);

    [Fact]
    public void Genesis_id_and_signed_bytes_never_change() => Assert.Equal(
        $"{Convert.ToHexStringLower("akka-smr-byzantine/1 vote\0"u8)}e548f49306be09b34e489f852528c8775b66b4aa600b60577a7269e39a67848f"
        + $"00000000000000070000000203{new string('0', 64)}",
        Convert.ToHexStringLower(Genesis.Parse(Genesis.Amended(Roster).ToJson()).Signatures.OfVote(new(7, 2, Phase.Precommit, Hash.Nil))));

    [Fact]
    public void Unusable_roster_is_refused_with_its_cause()
    {
        var (first, fifth) = (Roster.Validators[0], Parties.Endpoint("v4"));
        (string Words, ValidatorRoster Roster)[] cases =
        [
            ("but has 3", Parties.Roster(3)),
            ("but has 11", Parties.Roster(11)),
            ("twice", With(fifth with { Key = VerifyingKey.FromBytes("alias", first.Key.Bytes.Span) })),
            ("twice", With(fifth with { Key = SigningKey.Generate("v0").PublicKey })),
            ("twice", With(fifth with { Address = first.Address })),
            ("twice", Roster with { Clients = [first.Key] }),
            ("https://host:port", With(fifth with { Address = new Uri("http://127.0.0.1:1") })),
            ("operators", Roster with { Operators = [] }),
            ("round timeout", Roster with { RoundTimeout = TimeSpan.MaxValue }),
        ];
        Assert.All(cases, static one => Refuses(one.Words, () => Genesis.Create("counter", one.Roster)));
        Assert.All(["", "{", "{}", "[]", "null"], static json => Refuses("is invalid", () => Genesis.Parse(json)));

        static ValidatorRoster With(ValidatorEndpoint added) => Roster with { Validators = [.. Roster.Validators, added] };
    }

    [Fact]
    public void Amendment_needs_distinct_operators_of_the_previous_roster()
    {
        var draft = Genesis.Amend(Roster with { Operators = [Parties.Key("eve").PublicKey], Version = 2 })
            .SignedBy(Parties.Key("op0")).SignedBy(Parties.Key("op0")).SignedBy(Parties.Key("op1"));
        Assert.Equal((1, 1), (draft.MissingSignatures, draft.Memberships.Count));
        Refuses("not an operator's", () => draft.SignedBy(Parties.Key("eve")));
        Refuses("1 more operators", () => draft.Amend(draft.Roster));
        Refuses("cannot go back", () => draft.SignedBy(Parties.Key("op3")).Amend(Roster));
    }

    [Fact]
    public void Evidence_cannot_blame_an_honest_validator()
    {
        var said = new Statement(1, 0, Phase.Prevote, Hash.Nil);
        var other = said with { Value = Hash.Of([]) };
        Assert.Equal("v0", Verify(VerifyingKey.FromBytes("v1", Parties.Key("v0").PublicKey.Bytes.Span), other).Key.Name);
        Refuses("has not signed", () => Verify(Parties.Key("v1").PublicKey, other));
        Refuses("not a validator's", () => Verify(SigningKey.Generate("v0").PublicKey, other));
        foreach (var innocent in new[] { said, other with { Round = 1 }, other with { Height = 2 }, other with { Phase = Phase.Propose } })
            Refuses("do not conflict", () => Verify(Parties.Key("v0").PublicKey, innocent));

        ValidatorEvidence Verify(VerifyingKey key, Statement second) =>
            ValidatorEvidence.Verify(new ValidatorEvidence(key, Sign(said), Sign(second)).ToJson(), Genesis);
        static Vote Sign(Statement statement) => new(statement, 0, Parties.Key("v0").Sign(Genesis.Signatures.OfVote(statement)));
    }

    [Fact]
    public void Vote_of_another_group_with_the_same_keys_is_refused()
    {
        var own = CommitteeOf(Genesis);
        var vote = own.Sign(new Statement(1, 0, Phase.Prevote, Hash.Nil));
        Assert.Equal((true, false), (own.IsSigned(vote), CommitteeOf(Genesis.Create("counter", Roster)).IsSigned(vote)));

        static Committee CommitteeOf(Genesis genesis) =>
            new(new Wire.Head(), genesis.Memberships[0], genesis.Signatures, Parties.Key("v0"));
    }

    private static void Refuses(string words, Func<object> call) =>
        Assert.Contains(words, Assert.Throws<InvalidDataException>(call).Message);
}
