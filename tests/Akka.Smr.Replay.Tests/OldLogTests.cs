using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Coordination.Store;
using Akka.Smr.Ledger;
using Akka.Smr.Persistence.Store;
using Akka.Smr.Replay.Tests.Machines;
using Akka.Smr.Topics.Store;
using Xunit;

namespace Akka.Smr.Replay.Tests;

/// <summary>Replays the logs that version 1.4.0 has written at levels 7, 8 and 9. The README lists the rules that each reaches.</summary>
public sealed class OldLogTests
{
    private static readonly int[] Levels = [7, 8, 9];

    private static Props Coordinator => Props.Create(() => new PlacementCoordinator(_ => false));

    [Fact]
    public Task Replies_and_timers_replay_as_recorded() => AssertAsRecorded("values", Props.Create<ValuesMachine>());

    [Fact]
    public Task Full_session_table_replays_as_recorded() => AssertAsRecorded("sessions", Props.Create<ValuesMachine>());

    [Fact]
    public Task Rows_and_keys_replay_as_recorded() => AssertAsRecorded("rows", Props.Create<RowsMachine>());

    [Fact]
    public Task Shard_of_commands_replays_as_recorded() => AssertAsRecorded("commands", ShardOf(Props.Create<Account>()));

    [Fact]
    public Task Shard_of_decisions_replays_as_recorded() => AssertAsRecorded("decisions", ShardOf(Props.Create<Account>()));

    [Fact]
    public Task State_with_a_delegate_replays_as_recorded() => AssertAsRecorded("delegates", ShardOf(Props.Create<Meter>()));

    [Fact]
    public Task Plan_of_a_new_region_replays_as_recorded() => AssertAsRecorded("plan", Coordinator);

    [Fact]
    public Task Plan_of_a_restored_region_replays_as_recorded() => AssertAsRecorded("restored-plan", Coordinator);

    [Fact]
    public Task Coordination_store_replays_as_recorded() => AssertAsRecorded("coordination", Props.Create<CoordinationMachine>());

    [Fact]
    public Task Topics_replay_as_recorded() => AssertAsRecorded("topics", Props.Create<TopicsMachine>());

    [Fact]
    public Task Journal_replays_as_recorded() => AssertAsRecorded("journal", Props.Create<JournalMachine>());

    [Fact]
    public Task Ledger_replays_as_recorded() => AssertAsRecorded("ledger", Props.Create(() => new LedgerMachine()));

    private static Props ShardOf(Props aggregate) => ShardMachine.Props(aggregate, new ShardOptions { Region = "r" });

    /// <summary>Replays a log to its end three times: from its first entry, and from its snapshots at levels 7 and 8.</summary>
    private static async Task AssertAsRecorded(string log, Props machine)
    {
        var path = Repository.PathOf($"tests/Akka.Smr.Replay.Tests/Logs/{log}");
        var transcript = await File.ReadAllLinesAsync($"{path}.txt");
        foreach (var first in Levels)
        {
            string[] files = [.. Levels.Where(level => level >= first).Select(level => $"{path}-{level}.backup")];
            var recorded = transcript.SkipWhile(line => line != LogReplay.HeadingOf(files[0])).ToList();

            var replayed = await LogReplay.Run(machine, files);

            foreach (var (expected, actual) in recorded.Zip(replayed))
                Assert.True(expected == actual, $"From {Path.GetFileName(files[0])} on\nrecorded: {expected}\nreplayed: {actual}");
            Assert.Equal(recorded.Count, replayed.Count);
        }
    }
}
