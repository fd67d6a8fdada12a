using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Speculation;
using Xunit;

namespace Akka.Smr.Tests.StateMachines.Speculation;

/// <summary>Tests handlers in three steps on real threads. A test applies an entry only after a worker has started on it.</summary>
public sealed class SpeculationTests : MachineTest
{
    private readonly Computations _seen = new();

    public SpeculationTests()
        : base("""
            akka.smr.dispatchers.compute {
              type = "Akka.Smr.Runtime.BlockingDispatcherConfigurator, Akka.Smr"
              dedicated-thread-pool.thread-count = 8
            }
            """) => Settings = Settings with { MinComputeTime = TimeSpan.Zero, StuckHandlerReportAfter = TimeSpan.FromMinutes(1) };

    private Replica Machine => field ??= Seeded(Start(threads: 2));

    [Fact]
    public void Any_number_of_workers_gives_the_results_of_a_plain_handler()
    {
        var random = new Random(1);
        for (var i = 0; i < 400; i++)
        {
            var (key, quirk) = (random.Next(60), random.GetItems(["", "", "read needs a row", "compute needs a row"], 1)[0]);
            object command = i % 4 == 0 ? new SetRow(key, random.Next(2)) : new Price(key, i % 2 * (key + 4), random.Next(60), quirk);
            Script.Write(EntryKind.VettedCommand.Strict, Encode(command));
        }

        var plain = Start(threads: 0, Props.Create<Pricing>(_seen, false));
        var expected = ResultsOf(plain);
        Assert.All([Start(threads: 0), Start(threads: 2), Start(threads: 8)], replica =>
        {
            replica.Tell(new EntriesAppended(Script.All.ToArray()));
            Assert.Equal(expected, ResultsOf(replica));
            Assert.Equal(plain.Digest(), replica.Digest());
        });

        List<string> ResultsOf(Replica replica) =>
            [.. Script.All.Chunk(50).SelectMany(replica.Apply).Select(static outcome => $"{outcome.Kind} {Text(outcome)}")];
    }

    // The rows 2, 4 and 6 are 10. The compute step changes its command and its input, which a second run must not see.
    [Theory]
    [InlineData(1, 9, 3, 10, 51, 2)]
    [InlineData(1, 9, 4, 0, 81, 2)]
    [InlineData(5, 9, 7, 10, 131, 2)]
    [InlineData(3, 0, 3, 5, 6, 2)]
    [InlineData(2, 0, 2, 5, 6, 2)]
    [InlineData(1, 9, 5, 10, 61, 1)]
    [InlineData(2, 0, 2, 10, 11, 1)]
    public void Result_is_computed_again_only_if_a_read_has_changed(int from, int to, int key, int value, int expected, int runs)
    {
        var entries = Append(started: 1, new SetRow(key, value), new Price(from, to));
        Assert.Equal((expected, runs), (LastReply(entries), _seen.Started.Count));
    }

    [Theory]
    [InlineData("read needs a row", 0)]
    [InlineData("compute needs a row", 1)]
    public void Exception_on_stale_rows_does_not_fail_the_command(string quirk, int started) =>
        Assert.Equal(6, LastReply(Append(started, new SetRow(3, 5), new Price(3, Quirk: quirk))));

    [Theory]
    [InlineData("writes", "The read step cannot change a table")]
    [InlineData("removes", "The read step cannot change a table")]
    [InlineData("uses Apply", "The read step cannot use Apply")]
    [InlineData("uses Timers", "The read step cannot use Timers")]
    [InlineData("lazy", "The compute step cannot use a table")]
    public void Early_steps_have_no_context_also_in_place(string quirk, string error)
    {
        var outcome = Machine.Apply(Append(started: 0, new Price(2, Quirk: quirk)))[0];
        Assert.Equal(ReplyKind.Failed, outcome.Kind);
        Assert.StartsWith(error, Text(outcome), StringComparison.Ordinal);
    }

    [Fact]
    public void Compute_step_that_captures_an_object_is_refused() =>
        Assert.Throws<ArgumentException>("compute", () => SplitHandler.Of((int _) => _seen, static (_, _) => null));

    [Fact]
    public void Retry_in_the_same_batch_is_applied_once()
    {
        var replica = Machine;
        Entry[] entries = [Script.InSession("s", 1, new Price(2, Target: 2)), Script.InSession("s", 1, new Price(2, Target: 2))];
        replica.Tell(new EntriesAppended(entries));
        AwaitStarted(2);
        Assert.Equal((11, 12), (LastReply(entries), LastReply(Script.Command(new Price(2)))));
    }

    [Fact]
    public void Result_of_a_replaced_entry_is_not_used() =>
        Assert.Equal(1, LastReply(Replace(Append(started: 1, new Price(2))[0], new Price(3))));

    [Fact]
    public void Result_of_an_earlier_version_is_not_used()
    {
        var replica = Start(threads: 2, Props.Create<SecondPricing>(_seen));
        replica.Tell(new RestoreSnapshot(MetaOf(EntryId.Zero), replica.Self));
        replica.Probe.ExpectMsg<EntriesApplied>();
        Entry[] entries = [Script.Write(EntryKind.MachineVersion, VersionChange.Encode(2)), Script.Command(new Price(2))];
        replica.Tell(new EntriesAppended(entries));
        AwaitStarted(1);
        Assert.Equal(501, Decode(replica.Apply(entries)[1]));
    }

    [Fact]
    public void Snapshot_ends_the_wait_for_a_worker()
    {
        Machine.Tell(new ApplyEntries(Append(started: 2, new Price(2, Quirk: "blocks"), new Price(4)), WantReplies: true));
        Machine.Tell(new RestoreSnapshot(MetaOf(EntryId.Zero), Machine.Self));
        Assert.True(Machine.Probe.ExpectMsg<EntriesApplied>().IsRestored);
        _seen.Release.SetResult();
        Assert.Equal(1, LastReply(new LogScript(Sys).Command(new Price(4))));
    }

    [Fact]
    public void Requests_wait_with_a_batch_for_its_worker()
    {
        Machine.Tell(new ApplyEntries(Append(started: 1, new Price(2, Quirk: "blocks")), WantReplies: true));
        Machine.Tell(new ComputeDigest(Machine.Self));
        Append(started: 2, new Price(4));
        _seen.Release.SetResult();

        Assert.Equal(11, Decode(Machine.Probe.ExpectMsg<EntriesApplied>().Outcomes.Span[0]));
        Machine.Probe.ExpectMsg<DigestAnswer>();
        Assert.Equal(2, _seen.Started.Count);
    }

    [Fact]
    public void Stuck_workers_are_reported_and_the_group_continues()
    {
        Settings = Settings with { StuckHandlerReportAfter = TimeSpan.FromMilliseconds(200) };
        var entries = EventFilter.Warning(contains: $"compute step of {typeof(Price)} has not returned")
            .Expect(2, () => Append(started: 2, new Price(2, Quirk: "blocks"), new Price(4, Quirk: "blocks")));
        Assert.Equal(11, LastReply(Replace(entries[0], new Price(3)), Replace(entries[1], new Price(6))));
    }

    [Fact]
    public void Commands_of_a_hot_row_are_soon_computed_only_once()
    {
        Assert.Equal(210, LastReply(Append(started: 32, [.. Enumerable.Repeat(new Price(2, Target: 2), 200)])));
        Assert.InRange(_seen.Started.Count, 200, 233);
    }

    [Theory]
    [InlineData(1, 0, 1)]
    [InlineData(1 << 20, 3600, 0)]
    public void Nothing_is_computed_beyond_the_memory_limit_or_for_a_cheap_handler(int bytes, int minSeconds, int expected)
    {
        Settings = Settings with { ComputeBytes = bytes, MinComputeTime = TimeSpan.FromSeconds(minSeconds) };
        Append(expected, new Price(2), new Price(4));
        Machine.Digest();
        Assert.Equal(expected, ((ActorRefWithCell)Machine.Machine).Children.Count());
    }

    protected override void AfterAll()
    {
        _seen.Release.TrySetResult();
        base.AfterAll();
    }

    private Replica Start(int threads, Props? machine = null)
    {
        var replica = Create(machine ?? Props.Create<Pricing>(_seen, true));
        replica.Probe.IgnoreMessages(static message => message is not (EntriesApplied or DigestAnswer or MachineFailed));
        replica.Tell(new StartMachine(Settings with { ComputeThreads = threads }) { Speculates = threads > 0 });
        return replica;
    }

    private Replica Seeded(Replica replica)
    {
        replica.Apply(Script.Command(new SetRow(2, 10)), Script.Command(new SetRow(4, 10)), Script.Command(new SetRow(6, 10)));
        return replica;
    }

    private Entry[] Append(int started, params object[] commands)
    {
        var (replica, entries) = (Machine, Array.ConvertAll(commands, Script.Command));
        replica.Tell(new EntriesAppended(entries));
        AwaitStarted(started);
        return entries;
    }

    private void AwaitStarted(int count) =>
        AwaitCondition(() => _seen.Started.Count >= count, TimeSpan.FromSeconds(30), TimeSpan.FromMilliseconds(5));

    private Entry Replace(Entry entry, object command) =>
        new(entry.Id with { Term = new Term(2) }, entry.Kind, entry.ClusterTimeTicks, entry.UtcTicks, Encode(command));

    private int LastReply(params Entry[] entries) => Assert.IsType<int>(Decode(Machine.Apply(entries)[^1]));
}
