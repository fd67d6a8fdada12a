using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Replicas.Effects;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;
using Akka.TestKit;
using Xunit;

namespace Akka.Smr.Tests.Scheduling;

/// <summary>Tests the execution of effects on the leader. The test plays the replica and controls each worker.</summary>
public sealed class CallsTests : Akka.TestKit.Xunit2.TestKit
{
    private const int MostBytes = 2000;
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(20);
    private readonly TestProbe _replica;
    private readonly TestProbe _work;
    private EffectOptions _options = new() { RetryInterval = Short, MaxRetryInterval = Short, MaxAttempts = 3 };

    public CallsTests()
        : base(ConfigurationFactory.ParseString("akka.loglevel = ERROR\nakka.test.single-expect-default = 30 s"))
    {
        _replica = CreateTestProbe();
        _work = CreateTestProbe();
    }

    [Fact]
    public void An_answer_becomes_a_command_and_the_key_tells_calls_apart()
    {
        var calls = Lead(Call(7, 1), Call(7, 2));
        EffectCall[] asked = [_work.ExpectMsg<EffectCall>(), _work.ExpectMsg<EffectCall>()];
        Assert.Equal(["group-0-7-1", "group-0-7-2"], asked.Select(call => call.Key).Order());
        Assert.All(asked, call => Assert.Equal((new Charge("a", 1), 1), (call.Message, call.Attempt)));

        _work.LastSender.Tell(new Charged("b", 2));

        var answer = Proposed();
        Assert.Equal((asked[1].Key, new Charged("b", 2)), ($"group-0-{answer.Call}", Read(answer)));
        calls.Tell(new CallsChanged([Call(8, 1)], [answer.Call]), _replica);
        Assert.Equal("group-0-8-1", _work.ExpectMsg<EffectCall>().Key);
    }

    [Fact]
    public void Whatever_ends_without_an_answer_is_tried_again_under_the_same_key_and_given_up_at_last()
    {
        Lead(Call(7, 1));
        _work.ExpectMsg<EffectCall>();
        _work.LastSender.Tell(new Status.Failure(new TimeoutException("busy")));
        Assert.Equal(new EffectCall(new Charge("a", 1), "group-0-7-1", 2), _work.ExpectMsg<EffectCall>());
        Worker().Tell("throw");
        Assert.Equal(3, _work.ExpectMsg<EffectCall>().Attempt);
        Worker().Tell(PoisonPill.Instance);

        var answer = Proposed();
        var given = Assert.IsType<EffectGivenUp>(Read(answer));
        Assert.Equal((new Charge("a", 1), "The effect's actor stopped without replying."), (given.Message, given.Reason));
    }

    [Fact]
    public void Silence_counts_as_a_failure_after_a_while()
    {
        _options = _options with { AttemptTimeout = Short, MaxAttempts = 1 };
        Lead(Call(7, 1));
        Assert.Contains("attempt-timeout", Assert.IsType<EffectGivenUp>(Read(Proposed())).Reason);
    }

    [Fact]
    public void An_answer_that_is_not_taken_in_is_proposed_again_and_the_call_is_not_made_twice()
    {
        Lead(Call(7, 1));
        _work.ExpectMsg<EffectCall>();
        _work.LastSender.Tell(new Charged("a", 1));
        for (var i = 0; i < 3; i++)
        {
            var request = Assert.Single(_replica.ExpectMsg<CommandBatch>().Requests);
            Reply(request, i == 1 ? ReplyKind.Unknown : ReplyKind.Refused);
        }

        Assert.Equal(new Charged("a", 1), Read(Proposed()));
        Assert.False(_work.HasMessages);
    }

    [Fact]
    public void An_answer_that_no_member_can_run_is_a_failed_attempt()
    {
        Lead(Call(7, 1));
        for (var i = 1; i <= 3; i++)
        {
            Assert.Equal(i, _work.ExpectMsg<EffectCall>().Attempt);
            _work.LastSender.Tell("no command");
            Reply(Assert.Single(_replica.ExpectMsg<CommandBatch>().Requests), ReplyKind.Invalid);
        }

        // The give-up result is proposed until it is accepted.
        for (var i = 0; i < 3; i++)
        {
            var request = Assert.Single(_replica.ExpectMsg<CommandBatch>().Requests);
            Assert.True(EffectResult.TryDecode(request.Payload, out var answer));
            Assert.IsType<EffectGivenUp>(Read(answer));
            Reply(request, ReplyKind.Invalid);
        }
    }

    [Fact]
    public void An_answer_that_fits_no_command_is_a_failed_attempt()
    {
        _options = _options with { MaxAttempts = 1 };
        Lead(Call(7, 1));
        _work.ExpectMsg<EffectCall>();

        _work.LastSender.Tell(new Charged(new string('x', MostBytes), 1));

        Assert.Contains($"{typeof(Charged)}, has", Assert.IsType<EffectGivenUp>(Read(Proposed())).Reason);
    }

    [Theory]
    [InlineData(MostBytes, 10)]
    [InlineData(10, MostBytes)]
    public void What_is_too_large_to_be_said_again_is_given_up_by_its_reason_alone(int letters, int reasonLetters)
    {
        _options = _options with { MaxAttempts = 1 };
        var charge = new Charge(new string('x', letters), 1);
        var call = new PendingEffect(new WorkId(7, 1), UserPayload.Encode(Sys.Serialization, charge));
        Lead(call);
        _work.ExpectMsg<EffectCall>();

        _work.LastSender.Tell(new Status.Failure(new TimeoutException(new string('ü', reasonLetters))));

        var answer = Proposed();
        Assert.InRange(EffectResult.HeaderBytes + answer.Command.Length, 0, MostBytes);
        Assert.Equal(
            new EffectGivenUp(charge, new string('ü', Math.Min(reasonLetters, 992))), UserPayload.Decode(Sys.Serialization, GivenUpCodec.Complete(answer.Command, call.Message)));
    }

    [Theory]
    [InlineData("05")]
    [InlineData("05090061")]
    [InlineData("050000050000")]
    public void What_only_begins_as_a_call_that_is_given_up_is_refused(string bytes) =>
        Assert.Throws<InvalidDataException>(() => UserPayload.Decode(Sys.Serialization, Convert.FromHexString(bytes)));

    [Fact]
    public void So_many_are_under_way_at_once_and_the_others_wait_in_order()
    {
        _options = _options with { MaxConcurrent = 2 };
        Lead(Call(9, 1), Call(7, 1), Call(8, 1), Call(7, 2));
        Assert.Equal(["group-0-7-1", "group-0-7-2"], new[] { _work.ExpectMsg<EffectCall>().Key, _work.ExpectMsg<EffectCall>().Key }.Order());
        _work.LastSender.Tell(new Charged("a", 1));
        Assert.Equal("group-0-8-1", _work.ExpectMsg<EffectCall>().Key);
        Assert.False(_work.HasMessages);
    }

    [Fact]
    public void Who_leads_no_more_says_nothing_more()
    {
        var calls = Lead(Call(7, 1));
        _work.ExpectMsg<EffectCall>();
        var late = _work.LastSender;
        calls.Tell(StopEffects.Instance, _replica);
        calls.Tell(new StartEffects("group-0", [Call(8, 1)]), _replica);
        Assert.Equal("group-0-8-1", _work.ExpectMsg<EffectCall>().Key);

        late.Tell(new Charged("late", 1));
        _work.LastSender.Tell(new Charged("b", 1));

        Assert.Equal(new Charged("b", 1), Read(Proposed()));
        Assert.False(_replica.HasMessages);
    }

    private IActorRef Lead(params PendingEffect[] open)
    {
        var probe = _work.Ref;
        var settings = new GroupSettings { Name = "g", NodeName = "n1", Effects = _options, Raft = new RaftOptions { MaxCommandBytes = MostBytes } };
        var calls = Sys.ActorOf(EffectExecutor.Props(settings, Props.Create(() => new Hand(probe))));
        calls.Tell(new StartEffects("group-0", open), _replica);
        return calls;
    }

    private PendingEffect Call(long index, int ordinal) => new(new WorkId(index, ordinal), UserPayload.Encode(Sys.Serialization, new Charge("a", 1)));

    private EffectResult Proposed()
    {
        var request = Assert.Single(_replica.ExpectMsg<CommandBatch>().Requests);
        Assert.Equal(EntryKind.EffectAnswer, request.Kind);
        Assert.True(EffectResult.TryDecode(request.Payload, out var answer));
        return answer;
    }

    private object? Read(in EffectResult answer) => UserPayload.Decode(Sys.Serialization, answer.Command);

    private void Reply(in Request request, ReplyKind kind) =>
        _replica.LastSender.Tell(new ReplyBatch([new Reply(request.Id, kind, EntryId.Zero, RefusalReason.None, default)], null, null, TimeSpan.Zero), _replica);

    /// <summary>Returns the worker of the attempt that sent the last message.</summary>
    private ActorSelection Worker() => Sys.ActorSelection(_work.LastSender.Path / "worker");

    /// <summary>A worker that forwards its effect to the test, which replies on its behalf.</summary>
    private sealed class Hand(IActorRef test) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is not EffectCall)
                throw new InvalidOperationException("broken");
            test.Forward(message);
        }
    }
}
