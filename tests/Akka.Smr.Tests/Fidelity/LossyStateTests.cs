using Akka.Actor;
using Akka.Smr.Extensibility;
using Akka.Smr.Fidelity;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Tests.StateMachines;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Tests.Fidelity;

/// <summary>Tests a state machine whose state loses content in serialization, in groups of both origins.</summary>
[Hazard(91)]
public sealed class LossyStateTests : MachineTest
{
    [Theory]
    [InlineData(true, LossyStateHandling.Auto, true)]
    [InlineData(true, LossyStateHandling.Warn, false)]
    [InlineData(false, LossyStateHandling.Auto, false)]
    [InlineData(false, LossyStateHandling.Block, true)]
    internal void Private_loss_is_always_reported_and_blocks_the_snapshot_by_origin_and_setting(
        bool isNew, LossyStateHandling handling, bool blocks)
    {
        Settings = Settings with { LossyState = handling };
        var replica = Start<Cart>(isNew);
        replica.Apply(Script.Command(new Add("tea", 1)));

        var error = Snapshot(replica)();

        Assert.Equal(blocks, error is not null);
        var report = replica.Probe.ExpectMsg<SerializationLossFound>().Report;
        Assert.StartsWith("Basket._lines does not survive serialization", report, StringComparison.Ordinal);
        Assert.Contains(blocks ? "stays in memory" : "stored anyway", report, StringComparison.Ordinal);
    }

    [Fact]
    public void Private_loss_blocks_an_optional_snapshot_in_a_group_of_the_first_release()
    {
        var replica = Start<Cart>(isNew: false);
        replica.Apply(Script.Command(new Add("tea", 1)));

        Assert.Contains("The log is kept", Snapshot(replica, isOptional: true)(), StringComparison.Ordinal);
    }

    [Fact]
    public void Loss_that_was_tolerated_while_parts_were_prepared_blocks_an_optional_snapshot()
    {
        var losses = new LossPolicy();
        losses.Attach(LossyStateHandling.Auto, isGroupChecked: false, static _ => { });
        losses.EnforceLossless(null);

        losses.Enforce(new StateLoss("A field is lost.", "Make it public.", IsPrivate: true));

        Assert.Throws<LossyStateException>(() => losses.EnforceLossless(null));
    }

    [Fact]
    public void Public_loss_blocks_the_snapshot_in_a_group_of_the_first_release_too()
    {
        var replica = Start<Agenda>(isNew: false);
        replica.Apply(Script.Command(new Add("tea", 1)));

        Assert.Contains("PriorityQueue", Snapshot(replica)(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Commands_that_run_before_the_store_verifies_a_snapshot_cause_no_false_alarm(bool isLazy)
    {
        var replica = Start(Props.Create(() => new Keys(isLazy)));
        replica.Apply(Script.Command(new Add("tea", 1)));
        var verify = Snapshot(replica);

        replica.Apply(Script.Command(new Add("milk", 1)));

        Assert.Null(verify());
    }

    [Fact]
    public void Rollback_restores_content_that_serialization_would_lose()
    {
        var replica = Start<Cart>(isNew: true);

        // The first rollback takes a checkpoint, and the later ones restore it.
        replica.Tell(new ApplyEntries(new[] { Script.Command(new Add("tea", 1)), Script.Command(new Break("x")) }, WantReplies: false));
        replica.Probe.ExpectMsg<SerializationLossFound>();
        replica.Probe.ExpectMsg<EntriesApplied>();
        replica.Apply(Script.Command(new Break("y")), Script.Command(new Break("z")));

        Assert.Equal("tea", replica.Value(new Get("")));
    }

    [Theory]
    [InlineData(true, "gift")]
    [InlineData(false, "")]
    public void Lossy_initial_state_is_reported_and_is_kept_whole_unless_the_first_release_has_applied_the_log(bool isNew, string lines)
    {
        var replica = Create(Props.Create<GiftCart>());
        replica.Tell(new StartMachine(Settings) { Group = GroupOf(isNew) });
        replica.Probe.ExpectMsg<SerializationLossFound>();
        replica.Probe.ExpectMsg<MachineStarted>();

        replica.Tell(new RestoreSnapshot(MetaOf(EntryId.Zero), replica.Self));
        replica.Probe.ExpectMsg<EntriesApplied>();

        Assert.Equal(lines, replica.Value(new Get("")));
    }

    [Theory]
    [InlineData(true, "tea")]
    [InlineData(false, "")]
    public void Version_upgrade_keeps_the_content_unless_the_first_release_may_have_applied_it(bool isNew, string lines)
    {
        var replica = Start<SecondCart>(isNew);
        replica.Apply(Script.Command(new Add("tea", 1)));

        replica.Tell(new ApplyEntries(new[] { Script.Write(EntryKind.MachineVersion, VersionChange.Encode(2)) }, WantReplies: false));

        if (!isNew)
            Assert.Contains("has imported", replica.Probe.ExpectMsg<SerializationLossFound>().Report, StringComparison.Ordinal);
        replica.Probe.ExpectMsg<MachineStarted>();
        replica.Probe.ExpectMsg<EntriesApplied>();
        Assert.Equal(lines, replica.Value(new Get("")));
    }

    [Fact]
    public void Lossy_event_is_reported_once_even_if_the_first_had_nothing_to_lose_and_its_command_succeeds()
    {
        var replica = Start<Cart>(isNew: true);
        replica.Apply(Script.Command(new Sum(0)));

        replica.Tell(new ApplyEntries(new[] { Script.Command(new Sum(1)) }, WantReplies: true));

        Assert.Contains("The event is stored without", replica.Probe.ExpectMsg<SerializationLossFound>().Report, StringComparison.Ordinal);
        Assert.Equal(ReplyKind.Done, replica.Probe.ExpectMsg<EntriesApplied>().Outcomes.Span[0].Kind);
        replica.Apply(Script.Command(new Sum(1)), Script.Command(new Sum(1)));
    }

    [Fact]
    public void Restored_group_inherits_the_origin_of_its_backup() => Assert.All(
        [true, false],
        isNew => Assert.Equal(isNew, LossCheckMark.IsChecked(new(LossCheckMark.Inherit(Guid.NewGuid(), GroupOf(isNew)), 1))));

    [Fact]
    public void Commands_and_snapshots_keep_comparers_only_once_entries_are_strict()
    {
        var replica = Start<Names>(isNew: true);
        var command = EntityMessages.Encode(Sys.Serialization, new HashSet<string>(["a"], StringComparer.OrdinalIgnoreCase));

        Assert.Equal(false, replica.Reply(Script.Write(EntryKind.VettedCommand.Checked, command)));
        Assert.Contains("loses its comparer", Snapshot(replica, format: PayloadFormatVersion.Fourth)(), StringComparison.Ordinal);
        replica.Probe.ExpectMsg<SerializationLossFound>();

        Assert.Equal(true, replica.Reply(Script.Write(EntryKind.VettedCommand.Strict, command)));
        Assert.Null(Snapshot(replica, format: PayloadFormatVersion.Fourth)());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Initial_state_has_its_comparer_unless_the_log_was_applied_without_it(bool isNew)
    {
        var replica = Create(Props.Create<Names>());
        replica.Probe.IgnoreMessages(static message => message is SerializationLossFound or MachineStarted);
        replica.Tell(new StartMachine(Settings) { Group = GroupOf(isNew) });
        replica.Tell(new RestoreSnapshot(MetaOf(default), replica.Self));
        replica.Probe.ExpectMsg<EntriesApplied>();

        Assert.Equal(isNew, replica.Value("A"));
    }

    private static GroupId GroupOf(bool isNew) => new(LossCheckMark.Mark(Guid.NewGuid(), isNew), 0);

    private Replica Start<TMachine>(bool isNew)
        where TMachine : StateMachineActor
    {
        var replica = Create(Props.Create<TMachine>());
        replica.Tell(new StartMachine(Settings) { Group = GroupOf(isNew) });
        replica.Probe.ExpectMsg<MachineStarted>();
        return replica;
    }

    /// <summary>Takes a snapshot, and returns the store's verification of it.</summary>
    private Func<string?> Snapshot(Replica replica, bool isOptional = false, PayloadFormatVersion format = PayloadFormatVersion.Second)
    {
        var (at, pieces) = (Script.All[^1].Id, new List<AppendSnapshot>());
        replica.Tell(new TakeSnapshot(MetaOf(at), replica.Self) { FormatVersion = format, IsOptional = isOptional });
        pieces.Add(replica.Probe.ExpectMsg<AppendSnapshot>());
        while (!pieces[^1].IsLast)
        {
            replica.Tell(new SnapshotAppended(at));
            pieces.Add(replica.Probe.ExpectMsg<AppendSnapshot>());
        }

        return () => pieces.Select(piece => piece.ReadBack!()).FirstOrDefault(error => error is not null);
    }

    private sealed class Names : StateMachineActor
    {
        private HashSet<string> _names = new(["a"], StringComparer.OrdinalIgnoreCase);

        public Names()
        {
            Command<HashSet<string>>(static names => names.Contains("A"));
            Query<string>(name => _names.Contains(name));
            Snapshot(() => _names, saved => _names = saved);
        }
    }

    private class Cart : StateMachineActor
    {
        public Cart()
        {
            Command<Add>(add => Basket.With(add.Key).Lines.Count);
            Command<Break>(command => throw new InvalidOperationException($"{Basket.With(command.Key)}"));
            Command<Sum>(lines =>
            {
                Publish(lines.Value == 0 ? new Basket() : new Basket().With("tea"));
                return null;
            });
            Query<Get>(_ => string.Join(",", Basket.Lines));
            Snapshot(() => Basket, saved => Basket = saved);
        }

        protected Basket Basket { get; private set; } = new();
    }

    private sealed class GiftCart : Cart
    {
        public GiftCart() => Basket.With("gift");
    }

    [StateMachineVersion(2)]
    private sealed class SecondCart : StateMachineActor
    {
        private string _lines = "";

        public SecondCart()
        {
            Query<Get>(_ => _lines);
            Snapshot(() => _lines, saved => _lines = saved);
            Upgrade<Basket>(Props.Create<Cart>(), old => _lines = string.Join(",", old.Lines));
        }
    }

    private sealed class Agenda : StateMachineActor
    {
        private PriorityQueue<string, long> _queue = new();

        public Agenda()
        {
            Command<Add>(add =>
            {
                _queue.Enqueue(add.Key, add.Number);
                return null;
            });
            Snapshot(() => _queue, saved => _queue = saved);
        }
    }

    /// <summary>Its snapshot refers to the live state, either directly or through an iterator.</summary>
    private sealed class Keys : StateMachineActor
    {
        private HashSet<string> _keys = [];

        public Keys(bool isLazy)
        {
            Command<Add>(add => _keys.Add(add.Key));
            Snapshot(() => new Box<IEnumerable<string>>(isLazy ? All() : _keys), saved => _keys = [.. saved.Value]);
        }

        private IEnumerable<string> All()
        {
            foreach (var key in _keys)
                yield return key;
        }
    }
}
