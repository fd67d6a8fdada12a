using Akka.Actor;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Persistence.Store;
using Akka.Smr.Replay.Tests.Machines;
using Akka.Smr.Topics.Store;
using Xunit;
using static Akka.Smr.Replay.Tests.RecordedLog;

namespace Akka.Smr.Replay.Tests;

/// <summary>Replays the logs that version 2.0.0 has written at levels 9 and 10. The README lists the rules that each reaches.</summary>
public sealed class Level10LogTests
{
    private static readonly string[] Runs = ["9", "10", "10-again"];

    [Fact]
    public Task Timers_and_effects_replay_as_recorded() => AssertAsRecorded("work", Props.Create<Courier>(true));

    [Fact]
    public Task Effects_without_a_handler_of_their_failure_replay_as_recorded() =>
        AssertAsRecorded("unhandled-work", Props.Create<Courier>(false));

    [Fact]
    public Task Events_and_erasures_replay_as_recorded() => AssertAsRecorded("erasures", ShardOf(Props.Create<Shipment>()));

    [Fact]
    public Task Work_of_a_shard_replays_as_recorded() => AssertAsRecorded("shard-work", ShardOf(Props.Create<Shipment>()));

    [Fact]
    public Task Handovers_replay_as_recorded() => AssertAsRecorded("handovers", ShardOf(Props.Create<Shipment>()));

    [Fact]
    public Task Subscribers_replay_as_recorded() => AssertAsRecorded("subscribers", Coordinator);

    [Fact]
    public Task Consumer_groups_replay_as_recorded() => AssertAsRecorded("groups", Props.Create<TopicsMachine>());

    [Theory]
    [InlineData("early-import")]
    [InlineData("late-import")]
    public Task Import_of_a_journal_replays_as_recorded(string log) => AssertAsRecorded(log, Props.Create<JournalMachine>());

    [Theory]
    [InlineData("early-import", null)]
    [InlineData("late-import", "warn")]
    public async Task Import_keeps_its_replay_filter_only_from_level_10_on(string log, string? mode)
    {
        var import = await LogReplay.QueryAfter<ImportRow>(Props.Create<JournalMachine>(), FilesOf(log, Runs), new GetImport());

        Assert.True(import.Finished);
        Assert.Equal(mode, import.SourceFilter?.Mode);
    }

    private static Task AssertAsRecorded(string log, Props machine) => AssertReplays(log, Runs, machine, describesWork: true);
}
