using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Tests.StateMachines;

/// <summary>Output of a handler that is nested too deeply, or cannot be deserialized, fails its command and stops no replica.</summary>
public sealed class PayloadLimitTests : MachineTest
{
    private const int OverflowsTheStack = 50_000;

    private static readonly EntryKind Checked = EntryKind.VettedCommand.Checked;

    public static TheoryData<string, bool> Outputs => new()
    {
        { "timer message", false }, { "timer message", true }, { "event", false }, { "event", true },
        { "effect", false }, { "effect", true },
    };

    [Theory]
    [MemberData(nameof(Outputs))]
    [Hazard(85)]
    public void Checked_command_with_unreadable_output_fails_without_effect(string output, bool isFirstForm)
    {
        var replica = Start(Props.Create<Producer>());

        var outcome = Run(replica, Checked, new Produce(output), isFirstForm);

        Assert.Equal(ReplyKind.Failed, outcome.Kind);
        Assert.StartsWith($"The {output} {typeof(TwoConstructors)} cannot be deserialized: ", Text(outcome), StringComparison.Ordinal);
        Assert.Null(replica.Reply(Script.Write(EntryKind.TimeDue.Checked, [])));
        Assert.Equal(0, replica.Value(new GetCount()));
    }

    [Theory]
    [MemberData(nameof(Outputs))]
    [Hazard(85)]
    public void Entry_of_version_1_0_with_unreadable_output_replays_as_done(string output, bool isFirstForm) =>
        Assert.Equal(ReplyKind.Done, Run(Start(Props.Create<Producer>()), EntryKind.VettedCommand, new Produce(output), isFirstForm).Kind);

    [Fact]
    [Hazard(85)]
    public void Commands_run_by_timers_and_effect_answers_are_checked()
    {
        var replica = Start(Props.Create<Producer>());
        Assert.Equal(ReplyKind.Done, Run(replica, Checked, new Produce("later"), isFirstForm: false).Kind);

        var due = Script.Write(EntryKind.TimeDue.Checked, []);
        var answer = Script.Write(EntryKind.EffectAnswer.Checked, EffectResult.Encode(new WorkId(1, 2), Encode(new Produce("event"))));

        Assert.Equal([ReplyKind.Failed, ReplyKind.Failed], replica.Apply(due, answer).Select(outcome => outcome.Kind));
    }

    [Theory]
    [MemberData(nameof(Outputs))]
    [InlineData("reply", false)]
    [InlineData("reply", true)]
    [Hazard(83)]
    public void Checked_command_with_too_deep_output_fails_and_names_the_limit(string output, bool isFirstForm)
    {
        var replica = Start(Props.Create<Producer>());

        var outcome = Run(replica, Checked, new Produce(output, OverflowsTheStack), isFirstForm);

        Assert.Equal(ReplyKind.Failed, outcome.Kind);
        var limit = isFirstForm && output == "reply" ? 64 : 128;
        Assert.Contains($"nested more than {limit} levels deep", Text(outcome), StringComparison.Ordinal);
        Assert.Equal(0, replica.Value(new GetCount()));
    }

    [Fact]
    [Hazard(83)]
    public void Entry_of_version_1_0_with_a_deep_reply_in_the_first_format_replays_with_the_same_bytes()
    {
        var outcome = Run(Start(Props.Create<Producer>()), EntryKind.VettedCommand, new Produce("reply", 200), isFirstForm: true);

        var reply = Chain(200);
        Assert.Equal([1, 1, 0, 0, 0, 0, 0, .. Sys.Serialization.FindSerializerFor(reply).ToBinary(reply)], outcome.Payload.ToArray());
    }

    [Fact]
    [Hazard(83)]
    public void First_format_without_a_depth_limit_throws_before_the_stack_overflows()
    {
        Exception? thrown = null;
        var thread = new Thread(
            () => thrown = Record.Exception(
                () => UserPayload.Encode(
                    Sys.Serialization, Chain(OverflowsTheStack), RulesFor.Reply(EntryKind.Command, PayloadFormatVersion.First, null))),
            maxStackSize: 1024 * 1024);
        thread.Start();
        thread.Join();

        Assert.IsType<InsufficientExecutionStackException>(thrown);
    }

    [Theory]
    [InlineData(true, 64)]
    [InlineData(false, 128)]
    [Hazard(83)]
    public void Depth_limit_is_the_same_for_writing_and_reading(bool isFirstForm, int limit)
    {
        var form = isFirstForm ? PayloadFormatVersion.First : PayloadFormatVersion.Second;
        Assert.All(Enum.GetValues<PayloadUse>(), use =>
        {
            Assert.IsType<Link>(UserPayload.Decode(Sys.Serialization, UserPayload.Encode(Sys.Serialization, Chain(limit), use, form)));
            Assert.ThrowsAny<Exception>(() => UserPayload.Encode(Sys.Serialization, Chain(limit + 1), use, form));
        });

        byte[] head = isFirstForm ? [1, 1, 0, 0, 0, 0, 0] : [2];
        var json =
            $"{{\"$type\":\"{typeof(Link).AssemblyQualifiedName}\",{string.Concat(Enumerable.Repeat("\"Next\":{", OverflowsTheStack))}";
        byte[] deep = [.. head, .. System.Text.Encoding.UTF8.GetBytes(json)];
        var unreadable = Assert.Throws<UnreadablePartException>(() => new StateCodec(Sys.Serialization, typeof(Link)).Decode(deep));
        Assert.Contains($"MaxDepth of {limit}", unreadable.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, 64)]
    [InlineData(false, 128)]
    [Hazard(83)]
    public void Snapshot_of_a_too_deep_state_is_refused_and_the_state_is_kept(bool isFirstForm, int limit)
    {
        var replica = Start(Props.Create<Producer>());
        var at = Run(replica, Checked, new Produce("state", OverflowsTheStack), isFirstForm: false).At;
        var store = CreateTestProbe();

        replica.Tell(
            new TakeSnapshot(MetaOf(at),
                store.Ref)
            { FormatVersion = isFirstForm ? PayloadFormatVersion.First : PayloadFormatVersion.Second });

        object next;
        while ((next = store.ExpectMsg<object>()) is AppendSnapshot)
            replica.Tell(new SnapshotAppended(at));
        Assert.Contains($"nested more than {limit} levels deep", Assert.IsType<AbandonSnapshot>(next).Reason, StringComparison.Ordinal);
        ExpectErrorLogged();
        Assert.Equal(1, replica.Value(new GetCount()));
    }

    private static Link Chain(int depth) => Enumerable.Range(1, depth - 1).Aggregate(new Link(), (next, _) => new Link { Next = next });

    private Outcome Run(Replica replica, EntryKind kind, Produce command, bool isFirstForm)
    {
        var payload = UserPayload.Encode(
            Sys.Serialization, command, PayloadUse.Request, isFirstForm ? PayloadFormatVersion.First : PayloadFormatVersion.Second);
        return Assert.Single(replica.Apply(Script.Write(kind, payload)));
    }

    /// <summary>Produces a chain of this depth, or for zero an object that cannot be deserialized.</summary>
    public sealed record Produce(string Output, int Depth = 0);

    public sealed record GetCount;

    public sealed record Saved(int Count, Link? Head);

    public sealed class Link
    {
        public Link? Next { get; init; }
    }

    public sealed record TwoConstructors(string Text, int Round)
    {
        public TwoConstructors(string text)
            : this(text, 1)
        {
        }
    }

    private sealed class Producer : StateMachineActor
    {
        private Saved _state = new(0, null);

        public Producer()
        {
            Command<Produce>(Handle);
            Command<TwoConstructors>(_ => "timer ran");
            Command<Link>(_ => "timer ran");
            Command<EffectGivenUp>(_ => null);
            Query<GetCount>(_ => _state.Count);
            Snapshot(() => _state, saved => _state = saved);
        }

        private object? Handle(Produce command)
        {
            _state = _state with { Count = _state.Count + 1 };
            object output = command.Depth > 0 ? Chain(command.Depth) : new TwoConstructors("a");
            switch (command.Output)
            {
                case "timer message":
                    Timers.StartSingleTimer("timer", output, TimeSpan.Zero);
                    break;
                case "event":
                    Publish(output);
                    break;
                case "effect":
                    Effects.Run(output);
                    break;
                case "later":
                    Timers.StartSingleTimer("timer", new Produce("event"), TimeSpan.Zero);
                    Effects.Run("work");
                    break;
                case "state":
                    _state = _state with { Head = (Link)output };
                    break;
                case "reply":
                    return output;
            }

            return null;
        }
    }
}
