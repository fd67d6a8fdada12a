using Akka.Actor;
using Akka.Smr.Coordination.Store;
using Akka.Smr.Ledger;
using Akka.Smr.Persistence.Store;
using Akka.Smr.Replay.Tests.Machines;
using Akka.Smr.Topics.Store;
using Xunit;
using static Akka.Smr.Replay.Tests.RecordedLog;

namespace Akka.Smr.Replay.Tests;

/// <summary>Replays the logs that version 1.4.0 has written at levels 7, 8 and 9. The README lists the rules that each reaches.</summary>
public sealed class OldLogTests
{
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

    private static Task AssertAsRecorded(string log, Props machine) =>
        AssertReplays(log, runs: ["7", "8", "9"], machine, describesWork: false);
}
