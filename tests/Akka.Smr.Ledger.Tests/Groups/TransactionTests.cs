using System.Text.Json.Serialization;
using Akka.Smr.Ledger.Contracts;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Ledger.Verification.Transactions;
using Google.Protobuf;
using Xunit;
using static Akka.Smr.Ledger.Tests.Support.LedgerWorld;

namespace Akka.Smr.Ledger.Tests.Groups;

/// <summary>Tests endorsement, validation and the auditor's replay.</summary>
[Trait("Category", "Slow")]
public sealed class TransactionTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void Transaction_that_is_submitted_again_gets_its_first_verdict(int computeThreads) => Run(
        static ledger =>
        {
            var (first, second) = (Endorse(ledger, new Add("a", 5)), Endorse(ledger, new Add("a", 5)));
            var verdicts = ledger.Await(Task.WhenAll(new[] { first, first, second }.Select(one => ledger.Client.Submit(one))));
            Assert.All(verdicts[..2], static verdict => Assert.Equal((1, 5), (verdict.Proof.Index, verdict.Reply<int>())));
            Assert.Equal("The key \"a\" had changed.", verdicts[2].Conflict);
            Throws<InvalidOperationException>(() => verdicts[2].Reply<int>(), "not applied");

            // Both have valid reads again.
            ledger.Submit(new Take("a"));
            Assert.Equal((true, false), (ledger.Submit(first).IsApplied, ledger.Submit(second).IsApplied));
            Assert.Equal(0, ledger.Await(ledger.Client.Get<int>("a")));
            Assert.Equivalent(new { AppliedTransactions = 2, Conflicts = 1 }, Audit(ledger, ledger.Client));
        },
        ledger => ledger.Settings = $"akka.smr.group.compute-threads = {computeThreads}");

    [Fact]
    public void Scan_sees_own_writes_and_conflicts_with_an_insertion_among_its_rows_only() => Run(static ledger =>
    {
        Array.ForEach([new Add("b", 1), new Add("d", 10), new Add("\uFFFD", 100), new Add("😀", 200)], add => ledger.Submit(add));
        Sum[] sums = [new("a", "z"), new("a", "z", Limit: 1), new("a", "c"), new("z", "a"), new("z", "\uFFFF", Limit: 1)];
        var endorsed = Array.ConvertAll(sums, sum => Endorse(ledger, sum));
        ledger.Submit(new Add("c", 2));

        Assert.Equal("The range from \"a\" to \"z\" had changed.", ledger.Submit(endorsed[0]).Conflict);
        Assert.Equal([1, 1, 0, 200], endorsed[1..].Select(one => ledger.Submit(one).Reply<int>()));
        Assert.Equal(1010, ledger.Submit(new Sum("a", "z", Limit: 2, Without: "b", With: "c")).Reply<int>());
        Assert.Equal(1, Audit(ledger, ledger.Client).Conflicts);
    });

    [Fact]
    public void Successor_refuses_the_endorsements_of_its_predecessor_but_knows_the_kept_verdicts() => Run(static ledger =>
    {
        var (kept, lost) = (Endorse(ledger, new Add("a", 1)), Endorse(ledger, new Add("b", 1)));
        var (_, backup, _) = (ledger.Submit(kept), ledger.Backup(), ledger.Submit(lost));
        ledger.Restore(backup);

        Throws<SmrCommandFailedException>(() => ledger.Submit(lost), "another origin");
        Assert.Equal(1, ledger.Submit(kept).Proof.Index);
        Assert.Equal(2, ledger.Submit(new Add("a", 1)).Reply<int>());
    });

    [Fact]
    public void Contract_that_reads_a_clock_or_throws_fails_its_transaction_and_stops_no_replica() => Run(static ledger =>
    {
        Throws<SmrCommandFailedException>(() => ledger.Submit(new ReadClock()), "n1, n2, n3 differ for the same state");
        Throws<SmrCommandFailedException>(() => ledger.Submit(new Take("a")), "Registry refuses Take: Gone.");
        Throws<SmrCommandFailedException>(() => ledger.Submit(new StoreLossyValue()), "would lose content");
        Throws<SmrCommandFailedException>(() => ledger.Submit("unknown"), "Declare Transaction<String>");
        Throws<SmrCommandFailedException>(() => ledger.Submit(new Add(new string('k', 1025), 1)), "limit is 1024");
        Throws<SmrRejectedException>(() => ledger.Submit(new Take(new string('k', 70_000))), "Split it");

        Assert.All(Members, name => Assert.True(ledger.Await(ledger.Group(name).Status()).IsHealthy));
        Assert.Equal(1, ledger.Submit(new Add("a", 1)).Proof.Index);
    });

    [Fact]
    public void Policy_names_the_clients_and_the_endorsers() => Run(
        static ledger =>
        {
            Throws<SmrCommandFailedException>(() => ledger.Submit(new WhoAmI()), "only its listed clients");
            Throws<SmrCommandFailedException>(() => ledger.Submit(new WhoAmI(), SigningKey.Generate("ann")), "not signed by a client");
            Assert.Equal("ann", ledger.Submit(new WhoAmI(), Key("ann")).Reply<string>());

            var genuine = ledger.Await(ledger.Client.Endorse(new Add("a", 1), Key("ann"))).Envelope;
            Refuses(static one => one.Endorsements[1] = one.Endorsements[0], "signatures of 1 endorsers");
            Refuses(static one => one.Endorsements[1] = SignedBy("n3", one), "signatures of 1 endorsers");
            Refuses(static one => one.Execution = Merged(one.Execution, new Execution { Contract = "x" }), "signatures of 0 endorsers");
            Refuses(static one => one.Proposal = Merged(one.Proposal, new Proposal { Type = "x" }), "another proposal");
            Refuses(static one => one.ClientSignature = ByteString.Empty, "not signed by a client");
            Refuses(static one => one.Proposal = ByteString.CopyFrom(0xFF), "");
            Assert.True(ledger.Submit(new EndorsedTransaction(genuine.Span)).IsApplied);
            ledger.Kill("n2");
            Throws<SmrRejectedException>(() => ledger.Submit(new WhoAmI(), Key("ann")), "n2: akka.tcp://sim@n2:2552 does not answer");

            void Refuses(Action<Envelope> forge, string words)
            {
                var envelope = Envelope.Parser.ParseFrom(genuine);
                forge(envelope);
                Throws<SmrCommandFailedException>(() => ledger.Submit(new EndorsedTransaction(envelope.ToByteArray())), words);
            }
        },
        static ledger => ledger.Policy = LedgerPolicy.Parse(
            $"{ledger.Policy}client {Key("ann").PublicKey}".Replace("2 n1 n2 n3", "2 n1 n2", StringComparison.Ordinal)));

    [Fact]
    public void Contended_key_counts_exactly_the_applied_transactions_while_an_endorser_is_down() => Run(static ledger =>
    {
        ledger.Kill("n1");
        var applied = ledger.Await(Task.WhenAll(new[] { "p", "p", "n2", "n3" }.Select(async node =>
        {
            var count = 0;
            for (var i = 0; i < 8; i++)
                count += (await ledger[node].Submit(new Add("hot", 1))).IsApplied ? 1 : 0;
            return count;
        }))).Sum();

        Assert.InRange(applied, 8, 31);
        Assert.Equal(applied, ledger.Await(ledger.Client.Get<int>("hot")));
        Assert.Equivalent(new { AppliedTransactions = applied, Conflicts = 32 - applied }, Audit(ledger, ledger.Client));
    });

    [Fact]
    public void Audit_finds_a_wrong_verdict_a_replay_and_missing_endorsements_in_a_signed_tree() => Run(static ledger =>
    {
        var (first, second) = (Endorse(ledger, new Add("a", 1)).Envelope, Endorse(ledger, new Add("a", 2)).Envelope);
        var (origin, unsigned) = (ledger.Await(ledger.Client.Prove(0)).Entry, Envelope.Parser.ParseFrom(first));
        unsigned.Endorsements.RemoveAt(0);

        Replay((first, 0), (second, 1));
        Fails(LedgerFailure.InvalidTransaction, () => Replay((first, 0), (second, 0)), "must be \"conflict in read 1\"");
        Fails(LedgerFailure.InvalidTransaction, () => Replay((first, 1)), "must be \"applied\"");
        Fails(LedgerFailure.InvalidTransaction, () => Replay((first, 0), (first, 1)), "already has its proposal");
        Fails(LedgerFailure.InvalidTransaction, () => Replay((unsigned.ToByteString(), 0)), "signatures of 1 endorsers");

        void Replay(params (ByteString Envelope, int Verdict)[] all) =>
            Audit(ledger, new MemoryLedger(
                [origin, .. all.Select(static one => new SignedTransaction(one.Envelope).ToEntry(one.Verdict))]));
    });

    [Fact]
    public void Value_keeps_its_derived_type_and_half_a_surrogate_pair_is_refused()
    {
        var json = ContractJson.Write(new Frozen(), ContractFormat.Stable);
        Assert.IsType<Frozen>(ContractJson.Read<Account>(json.Span));
        Assert.NotNull(ContractJson.Read<Frozen>(json.Span));
        Throws<ArgumentException>(static () => ContractJson.Write(new Add("\uD800", 1), ContractFormat.Stable), "would lose content");
    }

    [Fact]
    public void Enums_are_stored_by_name() => Run(
        ledger =>
        {
            var verdict = ledger.Submit(new SetDay(DayOfWeek.Friday));
            var (transaction, _) = SignedTransaction.FromEntry(verdict.Entry.ToArray());
            var (proposal, execution) = (transaction.Proposal, transaction.Execution);
            Assert.Equal(("ChooseDay", """{"Day":"Friday"}"""), (proposal.Type, proposal.Arguments.ToStringUtf8()));
            Assert.Equal(("\"Friday\"", "\"Friday\""), (execution.Writes[0].Value.ToStringUtf8(), execution.Reply.ToStringUtf8()));
            var entry = TransactionEntry.Parse(verdict.Entry.Span);
            Assert.Equal((true, new SetDay(DayOfWeek.Friday)), (entry.HasType<SetDay>(), entry.ReadArguments<SetDay>()));
            Assert.Equal(DayOfWeek.Friday, verdict.Reply<DayOfWeek>());
            Assert.Equal(DayOfWeek.Friday, ledger.Await(ledger.Client.Get<DayOfWeek>("day")));
            Assert.Equal(1, Audit(ledger, ledger.Client).AppliedTransactions);
        });

    private static EndorsedTransaction Endorse(LedgerWorld ledger, object transaction) => ledger.Await(ledger.Client.Endorse(transaction));

    private static LedgerAuditReport Audit(LedgerWorld ledger, ILedgerSource source) =>
        ledger.Await(new LedgerVerifier(ledger.Policy).Audit(source));

    private static ByteString Merged(ByteString message, IMessage change) => ByteString.CopyFrom([.. message, .. change.ToByteArray()]);

    private static Endorsement SignedBy(string key, Envelope envelope) =>
        new() { Endorser = key, Signature = ByteString.CopyFrom(Key(key).Sign(SignedTransaction.EndorsementMessage(envelope.Execution))) };

    [JsonDerivedType(typeof(Frozen), "frozen")]
    private record Account;

    private sealed record Frozen : Account;
}
