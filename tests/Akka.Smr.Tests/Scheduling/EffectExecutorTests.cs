using System.Buffers;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Smr.Calls;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Replicas.Effects;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.Values.Payloads;
using Akka.TestKit;
using Xunit;

namespace Akka.Smr.Tests.Scheduling;

/// <summary>Tests the execution of effects on the leader. The test plays the replica and controls each worker.</summary>
public sealed class EffectExecutorTests : ActorSystemTest
{
    private const int MaxBytes = 2000;
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(20);
    private readonly TestProbe _replica;
    private readonly TestProbe _work;
    private EffectOptions _options = new() { RetryInterval = Short, MaxRetryInterval = Short, MaxAttempts = 3 };

    public EffectExecutorTests()
        : base(ConfigurationFactory.ParseString("akka.loglevel = ERROR"))
    {
        _replica = CreateTestProbe();
        _work = CreateTestProbe();
    }

    [Fact]
    public void Effect_result_is_proposed_as_a_command_and_each_effect_has_its_own_key()
    {
        var executor = StartExecutor(Call(7, 1), Call(7, 2));
        EffectCall[] asked = [_work.ExpectMsg<EffectCall>(), _work.ExpectMsg<EffectCall>()];
        Assert.Equal(["group-0-7-1", "group-0-7-2"], asked.Select(call => call.Key).Order());
        Assert.All(asked, call => Assert.Equal((new Charge("a", 1), 1), (call.Message, call.Attempt)));

        _work.LastSender.Tell(new Charged("b", 2));

        var answer = Proposed();
        Assert.Equal((asked[1].Key, new Charged("b", 2)), ($"group-0-{answer.EffectId}", Read(answer)));
        executor.Tell(new EffectsChanged([Call(8, 1)], [answer.EffectId]), _replica);
        Assert.Equal("group-0-8-1", _work.ExpectMsg<EffectCall>().Key);
    }

    [Fact]
    public void Failed_attempts_are_retried_with_the_same_key_and_finally_given_up()
    {
        StartExecutor(Call(7, 1));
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
    public void Attempt_timeout_counts_as_a_failure()
    {
        _options = _options with { AttemptTimeout = Short, MaxAttempts = 1 };
        StartExecutor(Call(7, 1));
        Assert.Contains("attempt-timeout", Assert.IsType<EffectGivenUp>(Read(Proposed())).Reason);
    }

    [Fact]
    public void Unaccepted_result_is_proposed_again_without_rerunning_the_effect()
    {
        StartExecutor(Call(7, 1));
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
    public void No_attempt_starts_while_many_results_wait_for_the_log()
    {
        _options = _options with { MaxConcurrent = 1 };
        var executor = StartExecutor([.. Enumerable.Range(1, 300).Select(ordinal => Call(7, ordinal))]);
        Request last = default;
        for (var i = 0; i < EffectBacklog.MaxProposedResults; i++)
        {
            _work.ExpectMsg<EffectCall>();
            _work.LastSender.Tell(new Charged("a", 1));
            last = Assert.Single(_replica.ExpectMsg<CommandBatch>().Requests);
        }

        // The next effect would be running by now, if it had not been held back.
        executor.Tell(new EffectsChanged([], [new WorkId(7, 257)]), _replica);
        Reply(last, ReplyKind.Done);
        Assert.Equal("group-0-7-258", _work.ExpectMsg<EffectCall>().Key);
    }

    [Fact]
    public void Result_that_is_not_a_supported_command_is_a_failed_attempt()
    {
        StartExecutor(Call(7, 1));
        for (var i = 1; i <= 3; i++)
        {
            Assert.Equal(i, _work.ExpectMsg<EffectCall>().Attempt);
            _work.LastSender.Tell("no command");
            Reply(Assert.Single(_replica.ExpectMsg<CommandBatch>().Requests), ReplyKind.Invalid);
        }

        // The effect runs again if the state machine does not handle its failure either.
        var request = Assert.Single(_replica.ExpectMsg<CommandBatch>().Requests);
        Assert.True(EffectResult.TryDecode(request.Payload, out var answer));
        Assert.IsType<EffectGivenUp>(Read(answer));
        Reply(request, ReplyKind.Invalid);
        _replica.ExpectMsg(new EffectsOverdue(1));
        Assert.Equal(new EffectCall(new Charge("a", 1), "group-0-7-1", 4), _work.ExpectMsg<EffectCall>());
    }

    [Fact]
    public void Effect_that_cannot_be_deserialized_is_not_given_up()
    {
        StartExecutor(new PendingEffect(new WorkId(7, 1), Convert.FromHexString("027B")));

        _replica.ExpectMsg(new EffectsOverdue(1));
    }

    [Fact]
    public void Oversized_result_is_a_failed_attempt()
    {
        _options = _options with { MaxAttempts = 1 };
        StartExecutor(Call(7, 1));
        _work.ExpectMsg<EffectCall>();

        _work.LastSender.Tell(new Charged(new string('x', MaxBytes), 1));

        Assert.Contains($"{typeof(Charged)}, has", Assert.IsType<EffectGivenUp>(Read(Proposed())).Reason);
    }

    [Theory]
    [InlineData(MaxBytes, 10)]
    [InlineData(10, MaxBytes)]
    public void Give_up_result_with_a_large_message_or_reason_fits_the_command_limit(int messageLength, int reasonLength)
    {
        _options = _options with { MaxAttempts = 1 };
        var charge = new Charge(new string('x', messageLength), 1);
        var call = new PendingEffect(new WorkId(7, 1), UserPayload.Encode(Sys.Serialization, charge));
        StartExecutor(call);
        _work.ExpectMsg<EffectCall>();

        _work.LastSender.Tell(new Status.Failure(new TimeoutException(new string('ü', reasonLength))));

        var answer = Proposed();
        Assert.InRange(EffectResult.HeaderBytes + answer.Command.Length, 0, MaxBytes);
        Assert.Equal(
            new EffectGivenUp(charge, new string('ü', Math.Min(reasonLength, 992))),
            UserPayload.Decode(Sys.Serialization, GivenUpCodec.Complete(answer.Command, call.Message)));
    }

    [Theory]
    [InlineData("05")]
    [InlineData("05090061")]
    [InlineData("050000050000")]
    public void Malformed_give_up_payload_is_refused(string bytes) =>
        Assert.Throws<InvalidDataException>(() => UserPayload.Decode(Sys.Serialization, Convert.FromHexString(bytes)));

    [Fact]
    public void Effects_above_the_concurrency_limit_wait_in_order()
    {
        _options = _options with { MaxConcurrent = 2 };
        StartExecutor(Call(7, 1), Call(7, 2), Call(8, 1), Call(9, 1));
        Assert.Equal(
            ["group-0-7-1", "group-0-7-2"], new[] { _work.ExpectMsg<EffectCall>().Key, _work.ExpectMsg<EffectCall>().Key }.Order());
        _work.LastSender.Tell(new Charged("a", 1));
        Assert.Equal("group-0-8-1", _work.ExpectMsg<EffectCall>().Key);
        Assert.False(_work.HasMessages);
    }

    [Fact]
    public void Ordered_effect_that_cannot_be_deserialized_holds_back_its_successor()
    {
        var unreadable = new PendingEffect(new WorkId(7, 1), Convert.FromHexString("027B"), IsOrdered: true);
        var executor = StartExecutor(unreadable, Call(8, 1) with { IsOrdered = true });
        _replica.ExpectMsg(new EffectsOverdue(1));
        Assert.False(_work.HasMessages);

        executor.Tell(new EffectsChanged([], [unreadable.Id]), _replica);
        Assert.Equal("group-0-8-1", _work.ExpectMsg<EffectCall>().Key);
    }

    [Fact]
    public void New_leader_reaches_the_last_of_many_pending_effects()
    {
        var calls = Enumerable.Range(1, 1000).Select(index => Call(index, 1) with { IsOrdered = index < 1000 });
        StartExecutor([.. calls]);

        Assert.Equal(
            ["group-0-1-1", "group-0-1000-1"],
            new[] { _work.ExpectMsg<EffectCall>().Key, _work.ExpectMsg<EffectCall>().Key }.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Stored_forms_of_an_ordered_effect_and_an_empty_result_do_not_change()
    {
        var (saved, read) = (new ArrayBufferWriter<byte>(), new EffectTable());
        ScheduledWorkCodec.Write(false, new TimerQueue(), [new PendingEffect(new WorkId(7, 2), new byte[] { 9 }, IsOrdered: true)], saved);
        ScheduledWorkCodec.Read(saved.WrittenMemory, new TimerQueue(), read);

        Assert.EndsWith("0700000000000000" + "0200000001000000" + "010000000000000009", Convert.ToHexString(saved.WrittenSpan));
        Assert.True(read.Find(new WorkId(7, 2))?.IsOrdered);
        Assert.Equal([6], UserPayload.Encode(Sys.Serialization, EffectCompleted.Instance));
    }

    [Fact]
    public void Late_result_after_StopEffects_is_not_proposed()
    {
        var executor = StartExecutor(Call(7, 1));
        _work.ExpectMsg<EffectCall>();
        var late = _work.LastSender;
        executor.Tell(StopEffects.Instance, _replica);
        executor.Tell(new StartEffects("group-0", [Call(8, 1)]), _replica);
        Assert.Equal("group-0-8-1", _work.ExpectMsg<EffectCall>().Key);

        late.Tell(new Charged("late", 1));
        _work.LastSender.Tell(new Charged("b", 1));

        Assert.Equal(new Charged("b", 1), Read(Proposed()));
        Assert.False(_replica.HasMessages);
    }

    [Fact]
    public void Handler_that_blocks_its_thread_sees_the_cancellation()
    {
        var executor = StartExecutor(
            new EffectHandlers().Add<Charge>((_, call, cancellationToken) =>
            {
                _work.Ref.Tell(call);
                _work.Ref.Tell(cancellationToken.WaitHandle.WaitOne(TimeSpan.FromMinutes(1)));
                return Task.FromResult<object?>(null);
            }).ToProps(),
            Call(7, 1));
        _work.ExpectMsg<EffectCall>();

        executor.Tell(StopEffects.Instance, _replica);

        _work.ExpectMsg(true);
    }

    [Fact]
    public void Exception_of_a_handler_is_logged_unless_the_previous_attempt_had_that_type()
    {
        Exception[] thrown = [new IOException("down"), new IOException("down"), new FormatException("bug")];
        Sys.EventStream.SetLogLevel(LogLevel.WarningLevel);
        Sys.EventStream.Subscribe(_work, typeof(Warning));

        StartExecutor(new EffectHandlers().Add<Charge>((_, call, _) => throw thrown[call.Attempt - 1]).ToProps(), Call(7, 1));

        Assert.Equal([thrown[0], null, thrown[2]], thrown.Select(_ => (Exception?)_work.ExpectMsg<Warning>().Cause).ToList());
    }

    [Fact]
    public void Effect_goes_to_the_handler_of_its_nearest_base_type()
    {
        var handlers = new EffectHandlers().Add<object>(Ignore).Add<IOException>(Ignore).Add<Exception>(Ignore);

        var workers = EffectWorkers.Of(handlers.ToProps());

        Assert.Equal(typeof(IOException), workers.Find(typeof(FileNotFoundException))?.EffectType);
        Assert.Equal(typeof(Exception), workers.Find(typeof(FormatException))?.EffectType);

        static Task<object?> Ignore(object effect, EffectCall call, CancellationToken cancellationToken) => Task.FromResult<object?>(null);
    }

    [Fact]
    public void Refusal_that_does_not_fit_beside_its_command_is_shortened()
    {
        var command = new Charge(new string('x', MaxBytes - 400), 1);
        StartExecutor(Call(7, 1));
        _work.ExpectMsg<EffectCall>();

        _work.LastSender.Tell(new CommandAnswered("cards", "c", command) { Refusal = new string('€', 1024) });

        var answer = Assert.IsType<CommandAnswered>(Read(Proposed()));
        Assert.Equal(command, answer.Command);
        Assert.StartsWith("€€€", answer.Refusal, StringComparison.Ordinal);
    }

    private IActorRef StartExecutor(params PendingEffect[] open)
    {
        var probe = _work.Ref;
        return StartExecutor(Props.Create(() => new ForwardingWorker(probe)), open);
    }

    private IActorRef StartExecutor(Props workers, params PendingEffect[] open)
    {
        var settings =
            new GroupSettings { Name = "g", NodeName = "n1", Effects = _options, Raft = new RaftOptions { MaxCommandBytes = MaxBytes } };
        var executor = Sys.ActorOf(EffectExecutor.Props(settings, EffectWorkers.Of(workers)));
        executor.Tell(new StartEffects("group-0", open), _replica);
        return executor;
    }

    private PendingEffect Call(long index, int ordinal) =>
        new(new WorkId(index, ordinal), UserPayload.Encode(Sys.Serialization, new Charge("a", 1)));

    private EffectResult Proposed()
    {
        var request = Assert.Single(_replica.ExpectMsg<CommandBatch>().Requests);
        Assert.Equal(EntryKind.EffectAnswer, request.Kind);
        Assert.True(EffectResult.TryDecode(request.Payload, out var answer));
        return answer;
    }

    private object? Read(in EffectResult answer) => UserPayload.Decode(Sys.Serialization, answer.Command);

    private void Reply(in Request request, ReplyKind kind) =>
        _replica.LastSender.Tell(
            new ReplyBatch([new Reply(request.Id, kind, EntryId.Zero, RefusalReason.None, default)], null, null, TimeSpan.Zero), _replica);

    /// <summary>Returns the worker of the attempt that sent the last message.</summary>
    private ActorSelection Worker() => Sys.ActorSelection(_work.LastSender.Path / "worker");

    /// <summary>A worker that forwards its effect to the test, which replies on its behalf.</summary>
    private sealed class ForwardingWorker(IActorRef test) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is not EffectCall)
                throw new InvalidOperationException("broken");
            test.Forward(message);
        }
    }
}
