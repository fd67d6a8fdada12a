using System.Collections.Immutable;
using Akka.Actor;
using Akka.Serialization;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Tests.Support;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Tests.StateMachines;

/// <summary>Tests states that their serializer can write but not read back.</summary>
[Hazard(63)]
public sealed class UnreadableStateTests() : MachineTest(OneWaySerializer.Config)
{
    private static readonly Order[] Both = [new(1, "tea"), new(2, "milk")];

    public static TheoryData<object> States => new()
    {
        new Orders([.. Both.AsEnumerable()]),
        new Orders([Both[0]]),
        new Orders(Both.Where(order => order.Id > 0)),
        new Orders(Both.Select(order => order with { Id = 3 })),
        new ById(ImmutableDictionary<int, Order>.Empty.Add(1, Both[0]).Add(2, Both[1])),
        new Guid(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11),
        DayOfWeek.Friday,
        new DateTimeOffset(2020, 1, 2, 3, 4, 5, TimeSpan.FromHours(2)),
        "2020-01-02T03:04:05+02:00",
    };

    [Theory]
    [MemberData(nameof(States))]
    public void Common_state_types_are_read_from_snapshots_of_earlier_versions(object state)
    {
        byte[] stored = [1, 1, 0, 0, 0, 0, 0, .. new NewtonSoftJsonSerializer((ExtendedActorSystem)Sys).ToBinary(state)];

        var read = new StateCodec(Sys.Serialization, state.GetType()).Decode(stored);

        Assert.Equal(Shown(state), Shown(read));
    }

    [Theory]
    [MemberData(nameof(States))]
    public void Common_state_types_round_trip(object state)
    {
        var parts = new StateCodec(Sys.Serialization, state.GetType());
        foreach (var form in Enum.GetValues<PayloadFormatVersion>())
            Assert.Equal(Shown(state), Shown(parts.Decode(parts.Encode(state, form))));
    }

    [Fact]
    public void Unreadable_initial_state_is_refused_at_start_with_its_type_and_a_remedy()
    {
        var replica = Create(Props.Create(() => new UnreadableStateMachine("tea")));
        replica.Tell(new StartMachine(Settings));

        var refusal = replica.ExpectFailed().Cause.Message;

        Assert.Contains(typeof(OneWay).ToString(), refusal, StringComparison.Ordinal);
        Assert.Contains("akka.actor.serialization-bindings", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void Snapshot_pieces_carry_a_read_back_check()
    {
        var replica = Start(Props.Create(() => new UnreadableStateMachine("")));
        Assert.Null(ReadBackErrorAfter(replica, Script.OpenSession()));

        var error = ReadBackErrorAfter(replica, Script.Command(new Add("tea", 1)));

        Assert.Contains(typeof(OneWay).ToString(), error, StringComparison.Ordinal);
        Assert.Contains("akka.actor.serialization-bindings", error, StringComparison.Ordinal);
    }

    [Fact]
    [Hazard(55)]
    public void Rollback_replays_the_log_if_no_checkpoint_is_readable()
    {
        var replica = Start(Props.Create(() => new UnreadableStateMachine("")));
        replica.Apply(Script.Command(new Add("tea", 1)), Script.Command(new Break("tea")));
        ExpectErrorLogged();
        replica.Apply(Script.Command(new Break("tea")), Script.Command(new Add("tea", 2)), Script.Command(new Break("tea")));
        Assert.Equal(new Sum(3), replica.Value(new Get("tea")));
    }

    [Fact]
    [Hazard(62)]
    public void Unreadable_stored_state_is_not_reported_as_corrupt_and_the_error_suggests_a_remedy()
    {
        var replica = Start(Props.Create(() => new UnreadableStateMachine("")));
        replica.Apply(Script.Command(new Add("tea", 1)));
        var at = Script.All[^1].Id;
        var pieces = replica.Capture(at);
        var next = Start(Props.Create(() => new UnreadableStateMachine("")));
        next.Tell(new RestoreSnapshot(MetaOf(at, pieces.Sum(piece => piece.Length)), next.Self));
        next.Serve(at, pieces);

        var cause = next.ExpectFailed().Cause;

        Assert.IsNotType<CorruptSnapshotException>(cause);
        Assert.Contains(typeof(OneWay).ToString(), cause.Message, StringComparison.Ordinal);
        Assert.Contains("not corrupt", cause.Message, StringComparison.Ordinal);
        Assert.Contains("akka.actor.serialization-settings.json.converters", cause.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Hazard(55)]
    public void State_machine_that_fails_to_restore_is_replaced_by_one_that_uses_only_the_log()
    {
        var machine = Props.Create(() => new FailingRestoreMachine());
        var first = Start(machine);
        first.Apply(Script.Command(new Add("", 1)), Script.Command(new Break("")));
        first.Tell(new ApplyEntries(new[] { Script.Command(new Break("")) }, WantReplies: true));
        Assert.True(first.ExpectFailed().IsCausedByCheckpoint);

        var second = Create(machine);
        second.Tell(new StartMachine(Settings) { TrustsCheckpoints = false });
        second.Probe.ExpectMsg<MachineStarted>();
        var outcomes = second.Apply([.. Script.All]);

        Assert.Equal([ReplyKind.Done, ReplyKind.Failed, ReplyKind.Failed], outcomes.Select(outcome => outcome.Kind));
        Assert.Equal(new Sum(3), second.Reply(Script.Command(new Add("", 2))));

        // The log is the only source of the state, so no snapshot may replace it.
        second.Tell(new TakeSnapshot(MetaOf(Script.All[^1].Id), second.Self));
        Assert.Contains("nothing replaces the log", second.Probe.ExpectMsg<AbandonSnapshot>().Reason, StringComparison.Ordinal);
    }

    /// <summary>Applies an entry, takes a snapshot, and returns the error that the store would get when reading it back, if any.</summary>
    private static string? ReadBackErrorAfter(Replica replica, Raft.Log.Entry entry)
    {
        replica.Apply(entry);
        replica.Tell(new TakeSnapshot(MetaOf(entry.Id), replica.Self));
        for (var append = replica.Probe.ExpectMsg<AppendSnapshot>(); ; append = replica.Probe.ExpectMsg<AppendSnapshot>())
        {
            if (append.ReadBack!() is var error && (append.IsLast || error is not null))
                return error;
            replica.Tell(new SnapshotAppended(entry.Id));
        }
    }

    private static string Shown(object? state) => state switch
    {
        Orders orders => string.Join(", ", orders.All),
        ById orders => string.Join(", ", orders.All.OrderBy(order => order.Key)),
        _ => $"{state?.GetType()} {state}",
    };

    public sealed record Order(int Id, string Item);

    public sealed record Orders(IEnumerable<Order> All);

    public sealed record ById(ImmutableDictionary<int, Order> All);

    /// <summary>A state machine whose snapshot is readable only while its state is empty.</summary>
    private sealed class UnreadableStateMachine : StateMachineActor
    {
        private long _sum;

        public UnreadableStateMachine(string item)
        {
            Command<Add>(command => new Sum(_sum += command.Number));
            Command<Break>(_ => throw new InvalidOperationException($"{_sum = -1}"));
            Query<Get>(_ => new Sum(_sum));
            Snapshot(() => new OneWay(_sum == 0 && item.Length == 0), _ => _sum = 0);
        }
    }

    /// <summary>A state machine whose restore handler throws unless the state is empty.</summary>
    private sealed class FailingRestoreMachine : StateMachineActor
    {
        private long _sum;

        public FailingRestoreMachine()
        {
            Command<Add>(command => new Sum(_sum += command.Number));
            Command<Break>(_ => throw new InvalidOperationException($"{_sum = -1}"));
            Snapshot(() => new Sum(_sum), saved => _sum = saved.Value == 0 ? 0 : throw new InvalidOperationException("never"));
        }
    }
}
