using System.Runtime.Serialization;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Aggregates.Shards.Transactions;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Runtime.Protobuf;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Transactions;

/// <summary>The stored forms of transactions, and what a version without transactions makes of them.</summary>
[Collection(nameof(OneSystem))]
public sealed class TransactionFormatRules(OneSystem one)
{
    private static readonly AttemptId Attempt = new(5, 6);

    private static readonly PrepareSteps Prepare =
        new([new("a", [new Step(0, StepKind.Command, new Deposit(1))])], new AggregateAddress("other", "b"), TimeSpan.FromSeconds(1))
        {
            Attempt = Attempt,
            Transaction = "t",
        };

    [Fact]
    public void Only_an_unavailable_shard_asks_for_a_comparison_and_the_code_is_not_stored()
    {
        var reply = new TransactionReply(ReplyStatus.Unavailable) { Detail = $"{ErrorTextAdapter.RegionNotCompared} a with b." };

        Assert.True(Stored(reply).AwaitsComparison);
        Assert.False(Stored(reply with { Detail = "Another reason." }).AwaitsComparison);
        Assert.Equal(ReasonCode.None, Stored(reply with { Status = ReplyStatus.Refused }).Code);
        Assert.Equal(TransactionReplyCodec.Write(reply), TransactionReplyCodec.Write(Stored(reply)));

        static TransactionReply Stored(TransactionReply reply) => TransactionReplyCodec.Read(TransactionReplyCodec.Write(reply));
    }

    [Fact]
    public void Decoder_of_single_commands_refuses_the_change_of_a_transaction() =>
        Assert.Throws<SerializationException>(() => AggregateChange.Decode(new TransactionChange { Stamp = 1 }.Encode()));

    [Fact]
    public void Record_has_an_impossible_number_of_effects_while_it_is_locked_and_its_old_form_afterwards()
    {
        var shard = NewShard();
        shard.Run(new AggregateCommand("a", new Deposit(5)));
        var before = RecordOf(shard);

        // The parts are the record, the start states, the clock of stamps and the list of erasures.
        Assert.Equal(4, shard.Save().Count);

        shard.Run(Prepare);
        var reader = new ProtoReader(RecordOf(shard));
        Assert.True(reader.Next() && reader.Field == 3 && reader.Int64() > int.MaxValue);

        shard.Run(new FinishLock("a", Ticket: 0, IsCommitted: false) { Attempt = Attempt });
        Assert.Equal(before, RecordOf(shard));
    }

    [Fact]
    public void Lock_is_part_of_the_digest_and_commits_from_a_snapshot()
    {
        var (shard, other) = (NewShard(), NewShard());
        var locked = (TransactionReply)shard.Run(Prepare).Reply!;
        other.Load(shard.Save());
        Assert.Equal(shard.Digest(), other.Digest());

        other.Run(new FinishLock("a", locked.Stamp, IsCommitted: true) { Attempt = Attempt, Stamp = 77 });

        Assert.Equal(1, other.Ask(new AggregateQuery("a", new GetBalance())).Reply);
        Assert.Equal(("t", 77L), other.TakeEvents().Select(static happened => (happened.TransactionId, happened.Stamp)).Single());
    }

    [Fact]
    public void Truncated_messages_are_read_or_refused_with_a_serialization_exception()
    {
        Serialization.AggregateSerializer.Bind(one.System);
        var reply = new TransactionReply(ReplyStatus.Refused) { Step = 0, Detail = "no", Results = [new(1, [1], new(2, 3))] };
        object[] messages =
        [
            Prepare, reply, new RecordOutcome("a", reply), new ForgetCommits([("a", Attempt)]), new QueryAfterLock("a", new GetBalance()),
            new CommitSteps(Prepare.Participants) { Tickets = [new(Prepare.Home, 4)], Dependencies = [new("other.1", 4)] },
        ];
        foreach (var message in messages)
        {
            var serializer = (Akka.Serialization.SerializerWithStringManifest)one.System.Serialization.FindSerializerFor(message);
            var (bytes, manifest) = (serializer.ToBinary(message), serializer.Manifest(message));
            Assert.Equal(bytes, serializer.ToBinary(serializer.FromBinary(bytes, manifest)));
            for (var length = 0; length < bytes.Length; length++)
                Assert.True(Record.Exception(() => serializer.FromBinary(bytes[..length], manifest)) is null or SerializationException);
        }
    }

    private InMemoryShard NewShard() =>
        new(one.System, Actor.Props.Create<Account>(), new ShardOptions { MaxActive = 0 }) { Decides = true };

    private static byte[] RecordOf(InMemoryShard shard) =>
        shard.Save().Select(part => shard.Copy.Codec.Decode(part)).OfType<ShardPart>().SelectMany(static part => part.Aggregates)
            .Single().Item2.ToArray();
}
