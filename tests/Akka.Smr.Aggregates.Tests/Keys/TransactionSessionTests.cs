using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Serialization;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Aggregates.Tests.Transactions;
using Akka.Smr.Protocol.Keys;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Transactions.AccountRegions;

namespace Akka.Smr.Aggregates.Tests.Keys;

/// <summary>Transactions with a session and a sequence number. Runs on simulated nodes.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class TransactionSessionTests
{
    private const string FewReplies = "group.sessions.max-reply-bytes = 64 KiB";

    [Fact]
    [Hazard(107)]
    public void Number_that_is_reused_for_other_steps_is_rejected_with_the_first_outcome() => SimulatedWorld.Run(1, world =>
    {
        var bank = new AccountRegions(world, vault: "");
        bank.Fill(30, Ann, Abe);
        var empty = bank.On().Transaction("reused", 1);
        var first = bank.Commit(bank.Transfer(Ann, Bob, 10, empty));

        AggregateTransaction[] others =
        [
            bank.Transfer(Ann, Bob, 11, empty),
            bank.Transfer(Ann, Bob, 1000, empty),
            bank.Transfer(Ann, Abe, 10, empty),
            bank.Transfer(Abe, Bea, 10, empty),
            empty.Execute(Orders, Ann, new Deposit(10)).Execute(Orders, Bob, new Withdraw(10)),
            empty.Execute(Orders, Ann, new Withdraw(10)).Execute(Vault, Bob, new Deposit(10)),
            empty.Execute(Orders, Bob, new Deposit(10)),
        ];

        Assert.All(others.Select(other => bank.Await(other.Commit())), result =>
            Assert.Equal((SmrRejection.KeyReused, $"{first}"), (result.Rejection, $"{result.FirstOutcome}")));
        bank.Commit(bank.Transfer(Ann, Bob, 10, empty));
        Assert.Equal([20, 30, 10], bank.Balances(Ann, Abe, Bob));
    });

    [Fact]
    [Hazard(106)]
    [Hazard(107)]
    public void Limits_of_client_sessions_do_not_affect_transactions() => SimulatedWorld.Run(2, world =>
    {
        var bank = new AccountRegions(world, $"{FewReplies}\ngroup.sessions {{ max-sessions = 5, window-commands = 16 }}");
        Assert.Equal("only 0 left", Pay(bank, "s", 1).Detail);
        bank.Fill(100, Ann);
        var held = bank.Lock(Ann, new Deposit(1), home: "nowhere");
        long EntriesOfRejectedCall()
        {
            var before = bank.Nodes.StatusOf(2, "n1").CommitIndex;
            Assert.Equal(SmrRejection.Overloaded, Pay(bank, "s", 2).Rejection);
            world.RunFor(TimeSpan.FromMilliseconds(100));
            return bank.Nodes.StatusOf(2, "n1").CommitIndex - before;
        }

        Assert.All(Enumerable.Range(0, 20), _ => Assert.InRange(EntriesOfRejectedCall(), 0, 3));
        held.Finish();
        Assert.All(Enumerable.Range(2, 20), number => Assert.True(Pay(bank, "s", number).IsDone));
        EvictReplies(bank);

        Assert.Equal("only 0 left", Pay(bank, "s", 1).Detail);
        Assert.Equal(21, bank.Nodes.Ask<int>(Bob, new Deposit(1), "n3"));
    });

    [Theory]
    [InlineData("memory", 50)]
    [InlineData("disk", 700)]
    [InlineData("memory", 900)]
    public void Number_whose_outcome_has_expired_does_not_pay_again(string state, int sliceOfSession) => SimulatedWorld.Run(3, world =>
    {
        var bank = new AccountRegions(world, $$"""
            state = {{state}}
            group { idempotency-key-retention = 1 s, request-timeout = 2 s, sessions.expire-after = 8 s }
            """);
        var session = Enumerable.Range(0, int.MaxValue).Select(static number => $"s{number}").First(id => Slices.Of(id) == sliceOfSession);
        bank.Fill(100, Ann);
        for (var number = 2; number <= 24; number += 2)
        {
            Assert.True(Pay(bank, session, number).IsDone);

            // These retries keep a claim alive for longer than its outcome.
            Pay(bank, session, 2);
            world.RunFor(TimeSpan.FromSeconds(2));
        }

        Assert.All([2, 4], number => Assert.Equal(UnknownReason.StaleSequence, Pay(bank, session, number).Unknown));
        Assert.Equal(UnknownReason.StaleSequence, Pay(bank, session, 4, to: Abe).Unknown);
        Assert.True(Pay(bank, session, 3).IsDone);
        Assert.Equal([87, 13], bank.Balances(Ann, Bob));
        bank.AssertHealthy();
    });

    [Fact]
    [Hazard(106)]
    public void Transaction_that_was_recorded_with_a_member_without_keys_is_not_repeated_after_its_upgrade() =>
        SimulatedWorld.Run(4, world =>
        {
            var bank = new AccountRegions(world, FewReplies);
            Restart(world, bank, "n3", typeof(SerializerWithoutKeys));
            Assert.Equal(SmrOutcome.Failed, Pay(bank, Ann, 1).Outcome);
            bank.Fill(10, Ann);
            var keyed = bank.Await(bank.Send(Ann, new SmrKeyedCommand(new Deposit(1), "key")));
            Assert.Equal(SmrRejection.NotYetHandled, Assert.IsType<SmrRejectedException>(keyed).Reason);
            TransactionResult[] first = [Pay(bank, Ann, 2), Pay(bank, Bob, 2)];
            bank.AssertHealthy();

            Restart(world, bank, "n3", typeof(AggregateSerializer));

            Assert.Equal(first.Select(static result => $"{result}"), [$"{Pay(bank, Ann, 2)}", $"{Pay(bank, Bob, 2)}"]);
            var switched = bank.Transfer(Ann, Bob, 1, bank.On().Transaction().WithIdempotencyKey(Orders, Ann, key: Ann));
            Assert.Equal(SmrRejection.KeyReused, bank.Await(switched.Commit()).Rejection);
            EvictReplies(bank);
            Assert.Equal(UnknownReason.SessionExpired, Pay(bank, Ann, 1).Unknown);
            Assert.Equal([8, 2], bank.Balances(Ann, Bob));
        });

    [Fact]
    public void Scattered_numbers_pay_once_after_many_have_expired() => SimulatedWorld.Run(7, world =>
    {
        var bank = new AccountRegions(
            world, "state = disk\ngroup { idempotency-key-retention = 1 s, request-timeout = 2 s, sessions.expire-after = 8 s }");
        long[] numbers = [.. Enumerable.Range(1, 200).Select(static i => (i * 37L % 211) << 40)];
        bank.Fill(1000, Ann);
        Assert.All(numbers, number => Assert.True(Pay(bank, Abe, number, to: Abe).IsDone));
        world.RunFor(TimeSpan.FromSeconds(9));

        Assert.All(numbers[..70], number => Assert.True(Pay(bank, Abe, number + 2, to: Abe).IsDone));
        bank.Nodes.RunAdmin(static admin => admin.Split(1));
        bank.Nodes.Until(static plan => !plan.IsMoving, Long);

        Assert.All(numbers[..30], number => Assert.Equal(UnknownReason.StaleSequence, Pay(bank, Abe, number, to: Abe).Unknown));
        Assert.Equal([270], bank.Balances(Abe));
        bank.AssertHealthy();
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Hazard(107)]
    public void Fresh_shard_detects_a_changed_amount_although_its_leader_has_not_heard_a_member(bool claimsAtHome) =>
        SimulatedWorld.Run(5, world =>
        {
            var (bank, session) = (new AccountRegions(world), claimsAtHome ? Bob : Ann);
            bank.Fill(10, Ann);
            ElectLeadersWithout(world, bank, "n3");

            Assert.True(Pay(bank, session, 1).IsDone);

            var changed = bank.Await(bank.Transfer(Ann, Bob, 2, bank.On().Transaction(session, 1)).Commit());
            Assert.Equal(SmrRejection.KeyReused, changed.Rejection);
        });

    [Fact]
    public void Caller_without_keys_gets_the_outcome_that_is_stored_under_a_key() => SimulatedWorld.Run(6, world =>
    {
        var bank = new AccountRegions(world);
        bank.Fill(1, Ann);
        var first = Pay(bank, "s", 26);
        var refusal = new TransactionReply(ReplyStatus.Refused);
        TransactionMessage[] retries =
            [new CommitSteps([new(Bob, [new Step(1, StepKind.Command, new Deposit(1))])]), new RecordOutcome(Bob, refusal)];

        foreach (var (i, retry) in retries.Index())
        {
            var reply = bank.Step(retry with { Attempt = new(first.Stamp, i), Fingerprint = 1 }, session: ($"{Bob}\ns\u001f1a", i + 1));
            Assert.Equal((ReplyStatus.Done, first.Stamp), (reply.Status, reply.Stamp));
        }
    });

    [Fact]
    public void Transaction_with_a_key_that_is_retried_in_a_session_does_not_pay_again() => SimulatedWorld.Run(7, world =>
    {
        var bank = new AccountRegions(world);
        bank.Fill(4, Ann);
        (string Owner, string Key)[] keys = [(Ann, "payer"), (Bob, "home"), ("itself", "itself"), ("customer", "other")];
        var ofVersion110 = new CommitSteps([new(Bob, [new Step(1, StepKind.Command, new Deposit(1))])])
        {
            Tickets = [new Ticket(new AggregateAddress(Orders, Ann), Stamp: 1)],
            Fingerprint = 1,
        };

        // The last retry finds the account empty, and must not report that as the outcome.
        foreach (var (owner, key) in keys)
        {
            bank.Commit(bank.Transfer(Ann, Bob, 1, bank.On().Transaction().WithIdempotencyKey(Orders, owner, key)));
            var retry = Pay(bank, key, 1);
            Assert.Equal((SmrRejection.KeyReused, KeyText.WasKey), (retry.Rejection, retry.Detail));
            var reply = bank.Step(ofVersion110, session: ($"{Bob}\n{key}\u001f1", 1));
            Assert.Equal((ReplyStatus.Refused, KeyText.WasKey), (reply.Status, reply.Detail));
        }

        foreach (var owner in new[] { Bob, "customer" })
        {
            var (keyed, inSession) = (bank.On().Transaction().WithIdempotencyKey(Orders, owner, owner + "1"), owner + "1");
            Task<TransactionResult>[] concurrent =
                [.. new[] { keyed, bank.On().Transaction(inSession, 1) }.Select(one => one.Execute(Orders, Bob, new Deposit(1)).Commit())];
            Assert.Equal(1, concurrent.Count(call => bank.Await(call).IsDone));
        }

        Assert.Equal([0, 6], bank.Balances(Ann, Bob));
    });

    private static TransactionResult Pay(AccountRegions bank, string session, long number, string? to = null) =>
        bank.Await(bank.Transfer(Ann, to ?? Bob, 1, bank.On().Transaction(session, number)).WithLockTimeout(TimeSpan.Zero).Commit());

    // Each failure counts as 4 KiB.
    private static void EvictReplies(AccountRegions bank) => Assert.All(Enumerable.Range(1, 20), number =>
        Assert.IsType<SmrCommandFailedException>(bank.Await(bank.Send(Bea, new SmrCommand(new Withdraw(1), "sale", number)))));

    private static void ElectLeadersWithout(SimulatedWorld world, AccountRegions bank, string node)
    {
        bank.Nodes.Kill(node);
        bank.Nodes.RestartAll();
        world.RunFor(TimeSpan.FromSeconds(15));
    }

    private static void Restart(SimulatedWorld world, AccountRegions bank, string node, Type serializer)
    {
        bank.Nodes.Kill(node);
        world[node].Reconfigure(
            ConfigurationFactory.ParseString($"akka.actor.serializers.smr-aggregates = \"{serializer.AssemblyQualifiedName}\""));
        bank.Nodes.Start(node);
        world.RunFor(TimeSpan.FromSeconds(10));
    }

    internal sealed class SerializerWithoutKeys(ExtendedActorSystem owner) : SerializerWithStringManifest(owner)
    {
        private AggregateSerializer Current => new(system);

        public override int Identifier => Current.Identifier;

        public override string Manifest(object o) => Current.Manifest(o);

        public override byte[] ToBinary(object obj) => Current.ToBinary(obj);

        public override object FromBinary(byte[] bytes, string manifest) => manifest is "k1" or "K1" or "TC1" or "TO1" or "TK1"
            ? throw new SerializationException($"Unknown aggregate message manifest '{manifest}'.")
            : Current.FromBinary(bytes, manifest);
    }
}
