using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.StateMachines;
using Akka.Smr.Tests.StateMachines;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Tests.Serialization.Equality;

/// <summary>Applies one log to a leader and to followers, whose handlers return values with other orders.</summary>
public sealed class UnorderedResultTests : MachineTest
{
    public UnorderedResultTests()
        : base(Unordered.Config) => Settings = Settings with { DigestIntervalEntries = 1000 };

    public enum Outlet
    {
        Reply,
        Event,
        Timer,
        Effect,
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Outlet.Reply)]
    [InlineData(Outlet.Event)]
    [InlineData(Outlet.Timer)]
    [InlineData(Outlet.Effect)]
    public void Follower_accepts_another_order_and_stops_at_another_value(Outlet outlet) => Assert.All(Unordered.Cases, one =>
    {
        var (leader, log) = Lead(Unordered.Of(one.Format, one.Kind, seed: 1), outlet);

        var follower = Start(Machine(Unordered.Of(one.Format, one.Kind, seed: 2)));
        Assert.IsType<EntriesApplied>(Apply(follower, log));
        Assert.Equal(leader.Digest(), follower.Digest());

        AssertDiverges(Unordered.Of(one.Format, one.Kind, seed: 1, isOther: true), log);
    });

    [Theory]
    [InlineData("JSON")]
    [InlineData("Hyperion")]
    public void Group_at_level_7_hashes_the_bytes_that_it_sends(string format)
    {
        var (_, log) = Lead(Unordered.Of(format, "Dictionary", seed: 1), Outlet.Reply, level: 7);
        var sent = Assert.IsType<EntriesApplied>(Apply(Start(Machine(Unordered.Of(format, "Dictionary", seed: 1))), log)).Outcomes;

        var chain = new DigestChain();
        chain.Append(log[^2], ReplyKind.Done, sent.Span[^2].Payload.Span);
        Assert.Equal(chain.TakeResultHash(), Receipt.In(log[^1])?.HashAt(log[^2].Index.Value));
        AssertDiverges(Unordered.Of(format, "Dictionary", seed: 2), log);
    }

    [Fact]
    public void Reply_to_a_caller_of_the_first_format_is_compared_without_its_order()
    {
        var (leader, log) = Lead(Unordered.Of("JSON", "Dictionary", seed: 1), Outlet.Reply, command: Encode(new Produce(Outlet.Reply)));
        var follower = Start(Machine(Unordered.Of("JSON", "Dictionary", seed: 2)));

        Assert.IsType<EntriesApplied>(Apply(follower, log));
        Assert.Equal(leader.Digest(), follower.Digest());
    }

    [Theory]
    [InlineData("JSON")]
    [InlineData("Hyperion")]
    [InlineData("MessagePack")]
    public void Callers_and_readers_get_the_order_of_the_handler_and_replicas_share_chunks(string format)
    {
        var (value, other) = (Unordered.Of(format, "Dictionary", seed: 1), Unordered.Of(format, "Dictionary", seed: 2));
        var reply = ((EntriesApplied)Apply(Start(Machine(value)), Lead(value, Outlet.Reply).Log)).Outcomes.Span[^2];
        Assert.Equal(UserPayload.Encode(Sys.Serialization, value, RulesFor.Message()), reply.Payload.ToArray());

        var log = Lead(value, Outlet.Event).Log;
        var (own, copy) = (ChunkOf(value), ChunkOf(other));

        Assert.Equal(UserPayload.Encode(Sys.Serialization, value, RulesFor.Message()), own.Events[EventBytes.SizeOf(0)..].ToArray());
        Assert.NotEqual(own.Events.ToArray(), copy.Events.ToArray());
        Assert.Equal(own.Chunk, copy.Chunk);

        FilledChunk ChunkOf(IValue published) => ((EntriesApplied)Apply(Start(Machine(published)), log)).Feed!.State.Open.Close();
    }

    [Fact]
    public void Stored_receipts_of_sorted_results_do_not_change()
    {
        var receipts = Unordered.Cases.Where(static one => one is (_, "set of records") or ("Hyperion", "ImmutableDictionary"))
            .Select(one => Lead(Unordered.Of(one.Format, one.Kind, seed: 1), Outlet.Reply).Log[^1].Payload);
        Assert.Equal(
            "7718f7c0 85c6e8ab e210339b fe2361ea",
            string.Join(' ', receipts.Select(static receipt => Convert.ToHexStringLower(receipt.Span[^4..]))));
    }

    private static Props Machine(IValue value) => Props.Create(() => new Producer(value));

    private static object Apply(Replica replica, Entry[] entries)
    {
        replica.Tell(new ApplyEntries(entries, WantReplies: true));
        return replica.Probe.FishForMessage(static message => message is EntriesApplied or MachineFailed);
    }

    private void AssertDiverges(IValue value, Entry[] log) =>
        Assert.IsType<ResultMismatchException>(Assert.IsType<MachineFailed>(Apply(Start(Machine(value)), log)).Cause);

    /// <summary>Runs a command in a session, and returns a log that ends with that command and its receipt.</summary>
    private (Replica Leader, Entry[] Log) Lead(IValue value, Outlet outlet, int level = 8, byte[]? command = null)
    {
        var (script, leader) = (new LogScript(Sys), Start(Machine(value)));
        script.Write(EntryKind.FeatureLevel, VersionChange.Encode(level));
        script.Write(EntryKind.Receipt, Receipt.Encode(ReceiptKind.Results));
        command ??= UserPayload.Encode(Sys.Serialization, new Produce(outlet), RulesFor.Message());
        script.Write(EntryKind.VettedSessionCommand.Strict, new SessionCommand(0, "caller"u8.ToArray(), 1, 0, command).Encode());
        var applied = Assert.IsType<EntriesApplied>(Apply(leader, [.. script.All]));
        Assert.True(applied.Outcomes.Span[^1].Kind == ReplyKind.Done, Text(applied.Outcomes.Span[^1]));
        Apply(leader, [script.Write(EntryKind.Receipt, Receipt.Encode(ReceiptKind.Results, script.Last, applied.Hashes.Span))]);
        return (leader, [.. script.All]);
    }

    public sealed record Produce(Outlet Outlet);

    public sealed class Producer : StateMachineActor
    {
        public Producer(IValue value)
        {
            Command<Produce>(produce =>
            {
                if (produce.Outlet == Outlet.Event)
                    Publish(value);
                if (produce.Outlet == Outlet.Timer)
                    Timers.StartSingleTimer("timer", value, TimeSpan.FromHours(1));
                if (produce.Outlet == Outlet.Effect)
                    Effects.Run(value);
                return produce.Outlet == Outlet.Reply ? value : null;
            });
            Command<IValue>(_ => null);
            Command<EffectGivenUp>(_ => null);
            Snapshot(() => 0, _ => { });
        }
    }
}
