using System.Reflection;
using Akka.Actor;
using Akka.Serialization;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Tests.StateMachines;

#pragma warning disable CA2201 // These tests throw exception types that are reserved for the runtime.

[Hazard(55)]
public sealed class NonDeterministicFailureTests() : MachineTest("""
    akka.actor {
      serializers.poison = "Akka.Smr.Tests.StateMachines.PoisonSerializer, Akka.Smr.Tests"
      serialization-bindings { "Akka.Smr.Tests.StateMachines.Poison, Akka.Smr.Tests" = poison }
    }
    """)
{
    public static TheoryData<Exception> ReplicaLocalExceptions =>
    [
        new OutOfMemoryException(),
        new InsufficientExecutionStackException(),
        new TypeLoadException(),
        new MissingMethodException(),
        new BadImageFormatException(),
        new FileNotFoundException("", "Lost, Version=1.0.0.0"),
        new TargetInvocationException(new FileLoadException()),
        new AggregateException(new InvalidOperationException(), new OutOfMemoryException()),
        new TypeInitializationException("T", new TypeLoadException()),
    ];

    [Theory]
    [MemberData(nameof(ReplicaLocalExceptions))]
    public void Exception_that_may_be_local_to_one_replica_stops_it(Exception thrown)
    {
        var spy = new Spy { Act = _ => throw thrown };
        var replica = StartLedger(spy);
        replica.Tell(
            new ApplyEntries(
                new[] { Script.Command(new Add("a", 1)), Script.Command(new Misuse("")), Script.Command(new Add("a", 1)) }, true));
        var failed = replica.ExpectFailed();
        Assert.Equal(2, failed.At.Value);
        Assert.Same(thrown, failed.Cause);
        Assert.Equal(1, spy.Commands);
    }

    [Theory]
    [MemberData(nameof(ReplicaLocalExceptions))]
    public void Same_exception_in_a_query_fails_only_that_query(Exception thrown)
    {
        var replica = Start(Props.Create<FailingReader>(new Spy { Act = _ => throw thrown }));

        Assert.Equal(ReplyKind.Failed, replica.Ask(new GetBroken()).Kind);
        Assert.Equal(ReplyKind.Done, replica.Ask(new Get("a")).Kind);
    }

    [Fact]
    public void Missing_data_file_is_an_ordinary_command_failure()
    {
        var replica = StartLedger(new Spy { Act = _ => throw new FileNotFoundException("", "accounts.txt") });
        Assert.Equal(ReplyKind.Failed, replica.Apply(Script.Command(new Misuse("")))[0].Kind);
    }

    [Theory]
    [Hazard(58)]
    [InlineData("memory")]
    [InlineData("stack")]
    [InlineData("unknown-assembly")]
    [InlineData("unknown-type")]
    [InlineData("no-constructor")]
    [InlineData("other")]
    public void Undeserializable_payload_is_invalid_and_does_not_stop_the_replica(string how)
    {
        var replica = StartLedger();
        var outcomes = replica.Apply(Script.Command(new Poison(how)), Script.Command(new Add("a", 1)));
        Assert.Equal([ReplyKind.Invalid, ReplyKind.Done], outcomes.Select(outcome => outcome.Kind));
    }

    [Fact]
    public void Payload_that_needs_a_missing_dependency_of_the_state_machine_stops_the_replica()
    {
        var replica = StartLedger();
        replica.Tell(new ApplyEntries(new[] { Script.Command(new Poison("own-assembly")) }, true));
        Assert.IsType<FileNotFoundException>(replica.ExpectFailed().Cause);
    }

    [Theory]
    [Hazard(85)]
    [InlineData("unknown-assembly")]
    [InlineData("unknown-type")]
    [InlineData("no-constructor")]
    public void Local_failure_while_output_is_read_back_stops_the_replica(string how)
    {
        var replica = Start(Props.Create<PoisonPublisher>());
        var command = UserPayload.Encode(Sys.Serialization, new PublishPoison(how));
        replica.Tell(new ApplyEntries(new[] { Script.Write(EntryKind.VettedCommand.Checked, command) }, true));
        Assert.True(NonDeterministicFailure.InHandler(replica.ExpectFailed().Cause));
    }

    private sealed class FailingReader : StateMachineActor
    {
        public FailingReader(Spy spy)
        {
            Query<GetBroken>(_ => spy.Act(""));
            Query<Get>(_ => 0);
            Snapshot(() => 0, _ => { });
        }
    }

    private sealed class PoisonPublisher : StateMachineActor
    {
        public PoisonPublisher()
        {
            Command<PublishPoison>(command =>
            {
                Publish(new Poison(command.How));
                return null;
            });
            Snapshot(() => 0, _ => { });
        }
    }
}

internal sealed record Poison(string How);

internal sealed record PublishPoison(string How);

/// <summary>A serializer that fails on deserialization, with the exception that the payload names.</summary>
internal sealed class PoisonSerializer(ExtendedActorSystem system) : Serializer(system)
{
    /// <summary>The number of further times that the payload "a moment" throws <see cref="OutOfMemoryException"/>.</summary>
    public static int TransientFailures { get; set; }

    public override int Identifier => 7777;

    public override bool IncludeManifest => false;

    public override byte[] ToBinary(object obj) => System.Text.Encoding.UTF8.GetBytes(((Poison)obj).How);

    public override object FromBinary(byte[] bytes, Type type) => System.Text.Encoding.UTF8.GetString(bytes) switch
    {
        "a moment" when TransientFailures-- <= 0 => new Silent(),
        "a moment" => throw new OutOfMemoryException(),
        var how => throw Failure(how),
    };

    private static Exception Failure(string how) => how switch
    {
        "memory" => new OutOfMemoryException(),
        "stack" => new InsufficientExecutionStackException(),
        "unknown-assembly" => new FileNotFoundException("", "Nowhere, Version=1.0.0.0"),
        "own-assembly" => new FileNotFoundException("", "Akka.Smr.Raft, Version=1.0.0.0"),
        "unknown-type" => new TypeLoadException(),
        "no-constructor" => new MissingMethodException(),
        _ => new InvalidOperationException(),
    };
}
