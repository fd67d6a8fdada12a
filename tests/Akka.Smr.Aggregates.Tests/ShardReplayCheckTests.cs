using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Serialization;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Aggregates.Tests.Decisions.Recorded;
using Akka.Smr.Aggregates.Tests.Examples;
using Xunit;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>Checks other code against the backup of a shard, which has three aggregates in its snapshot and one command after it.</summary>
public sealed class ShardReplayCheckTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Fact]
    public void Check_of_logged_commands_names_the_command_whose_result_differs()
    {
        // Only the snapshot of shard 1 has states.
        Assert.Equal(2, ShardReplayCheck.OfRegion(Till.PropsOf([]), RecordedRegion.Backup).DecodedStates);

        var differs = Assert.Throws<ReplayException>(() => ShardReplayCheck.OfRegion(Till.PropsOf([], factor: 2), RecordedRegion.Backup));
        Assert.NotNull(differs.Index);
        Assert.Contains($"The command {typeof(Put)} has", differs.Message);
    }

    [Fact]
    public async Task Check_decodes_every_aggregate()
    {
        await Backup();

        Assert.Equal(new ReplayReport(1, 0, 3), ShardReplayCheck.Of<CounterV1>(_file, shard: 1, initialShards: 1));

        var unreadable = Assert.Throws<ReplayException>(() => ShardReplayCheck.Of<RetypedCounter>(_file, shard: 1, initialShards: 1));
        Assert.Null(unreadable.Index);
        Assert.Contains("cannot be decoded: Aggregate \"counter-", unreadable.Message);
    }

    [Fact]
    public async Task Check_of_decisions_allows_changed_command_handlers_but_not_changed_event_handlers()
    {
        var last = await Backup();

        Assert.Equal(new ReplayReport(1, 0, 3), ShardReplayCheck.Of<DoublingCounter>(_file, shard: 1, initialShards: 1));
        Assert.Equal(last, Assert.Throws<ReplayException>(() => ShardReplayCheck.Of<SubtractingCounter>(_file, 1, 1)).Index);
    }

    private async Task<long> Backup()
    {
        var system = ActorSystem.Create("shard", ConfigurationFactory.ParseString("""
            akka {
              loglevel = ERROR
              actor.provider = remote
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
              persistence.journal.plugin = "akka.persistence.journal.inmem"
              persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
              smr.node-name = n1
              smr.group { allow-volatile-journal = on, request-timeout = 60 s }
            }
            """).WithFallback(SmrDefaults.Config));
        try
        {
            AggregateSerializer.Bind(system);
            var settings = GroupSettings.Create("shard", system.Settings.Config) with
            {
                Members = [new MemberAddress("n1", ((ExtendedActorSystem)system).Provider.DefaultAddress.ToString())],
            };
            Smr.Get(system).Start(settings, ShardMachine.Props(Props.Create<CounterV1>(), new ShardOptions { MaxActive = 1 }));
            var client = Smr.Get(system).Client("shard");
            for (var i = 0; i < 3; i++)
                Assert.True((await client.Execute<int>(new AggregateCommand($"counter-{i}", new Count(1)))).IsDone);
            Assert.True((await client.TakeSnapshot()).IsDone);
            var last = await client.Execute<int>(new AggregateCommand("counter-0", new Count(1)));
            await client.Backup(_file);
            return last.Index;
        }
        finally
        {
            await system.Terminate();
        }
    }

    public sealed class DoublingCounter : Aggregate<CountV1>
    {
        public DoublingCounter()
        {
            Command<Count>((_, count) => Persist(new Counted(2 * count.By)).Reply(state => state.Sum));
            Event<Counted>((state, counted) => new CountV1(state.Sum + counted.By));
        }
    }

    public sealed class SubtractingCounter : Aggregate<CountV1>
    {
        public SubtractingCounter()
        {
            Command<Count>((_, count) => Persist(new Counted(count.By)).Reply(state => state.Sum));
            Event<Counted>((state, counted) => new CountV1(state.Sum - counted.By));
        }
    }

    public sealed class RetypedCounter : Aggregate<CountV2>
    {
        public RetypedCounter()
        {
            Command<Count>((_, count) => Persist(new Counted(count.By)).Reply(state => state.Sum));
            Event<Counted>((state, counted) => state with { Sum = state.Sum + counted.By });
        }
    }
}
