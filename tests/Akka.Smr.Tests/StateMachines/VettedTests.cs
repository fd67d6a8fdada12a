using System.Text;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Tests.StateMachines;

/// <summary>
/// Tests that a vetted command, which every member has confirmed it can run, either runs or stops the replica. Unvetted commands keep their
/// original behavior.
/// </summary>
[Hazard(65)]
public sealed class VettedTests() : MachineTest("""
    akka.actor {
      serializers.poison = "Akka.Smr.Tests.StateMachines.PoisonSerializer, Akka.Smr.Tests"
      serialization-bindings { "Akka.Smr.Tests.StateMachines.Poison, Akka.Smr.Tests" = poison }
    }
    """)
{
    [Fact]
    public void A_vetted_command_is_run_like_any_other()
    {
        var replica = StartLedger();
        var outcomes = replica.Apply(
            Vetted(new Add("a", 1)), VettedInSession(1, new Add("a", 2)), VettedInSession(1, new Add("a", 2)), Vetted(new Break("a")));
        Assert.Equal([ReplyKind.Done, ReplyKind.Done, ReplyKind.Done, ReplyKind.Failed], outcomes.Select(outcome => outcome.Kind));
        Assert.Equal((outcomes[1].At, new Sum(3)), (outcomes[2].At, Decode(outcomes[2])));
        Assert.Equal(new Sum(3), replica.Value(new Get("a")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Unhandled_vetted_command_stops_the_state_machine_and_names_its_type(bool isInSession)
    {
        var replica = StartLedger();
        replica.Apply(Script.Command(new Add("a", 1)));
        var unknown = new Account("a", 1);
        replica.Tell(
            new ApplyEntries(
                new[] { isInSession ? VettedInSession(1, unknown) : Vetted(unknown), Script.Command(new Add("a", 1)) }, WantReplies: true));
        var failed = replica.ExpectFailed();
        Assert.Equal(2, failed.At.Value);
        Assert.Contains(
            "Akka.Smr.Tests.StateMachines.Account", Assert.IsType<UnknownCommandException>(failed.Cause).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("unknown-type")]
    [InlineData("unknown-assembly")]
    [InlineData("other")]
    public void Unreadable_vetted_command_stops_the_state_machine_and_names_its_serializer(string how)
    {
        var replica = StartLedger();
        replica.Tell(new ApplyEntries(new[] { Vetted(new Poison(how)) }, WantReplies: true));
        Assert.Contains(
            "serializer 7777", Assert.IsType<UnknownCommandException>(replica.ExpectFailed().Cause).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("memory", typeof(OutOfMemoryException))]
    [InlineData("stack", typeof(InsufficientExecutionStackException))]
    public void Out_of_memory_while_reading_a_vetted_command_is_not_reported_as_a_version_problem(string how, Type thrown)
    {
        var replica = StartLedger();
        replica.Tell(new ApplyEntries(new[] { Vetted(new Poison(how)) }, WantReplies: true));
        Assert.IsType(thrown, replica.ExpectFailed().Cause);
    }

    [Fact]
    public void Transient_out_of_memory_while_reading_an_unvetted_command_is_retried()
    {
        var replica = StartLedger();
        PoisonSerializer.TransientFailures = 1;
        Assert.Equal(ReplyKind.Done, replica.Apply(Script.Command(new Poison("a moment")))[0].Kind);
    }

    [Fact]
    public void Invalid_unvetted_commands_are_skipped_with_an_unchanged_digest()
    {
        var replica = StartLedger();
        var outcomes = replica.Apply(
            Script.Write(EntryKind.Command, []),
            Script.Write(EntryKind.Command, [1, 99, 99, 0, 0, 0, 0, 1]),
            Script.Write(
                EntryKind.Command, Json("""{"$type":"Akka.Smr.Tests.StateMachines.Account, Akka.Smr.Tests","Key":"a","Value":1}""")),
            Script.Write(
                EntryKind.SessionCommand, new SessionCommand(0, "s"u8.ToArray(), 1, 0, Json("""{"$type":"Gone.For, Good"}""")).Encode()),
            Script.Write(EntryKind.Command, Json("""{"$type":"Akka.Smr.Tests.StateMachines.Silent, Akka.Smr.Tests"}""")));
        Assert.Equal(
            [ReplyKind.Invalid, ReplyKind.Invalid, ReplyKind.Invalid, ReplyKind.Invalid, ReplyKind.Done],
            outcomes.Select(outcome => outcome.Kind));
        Assert.StartsWith("615ef8c8ada311f58fd8aae3403e4dc232f21517e", replica.Digest().Chain, StringComparison.Ordinal);
    }

    [Fact]
    public void Command_decoded_by_the_replica_is_not_decoded_again()
    {
        var seen = new List<object>();
        var misuse = new Misuse("this");
        var replica = Start(Akka.Actor.Props.Create(() => new RecordingMachine(seen)));
        replica.Tell(
            new ApplyEntries(new[] { Script.Noop(), Script.Write(EntryKind.VettedCommand, [7]) },
                WantReplies: true)
            { DecodedCommands = new object?[] { null, misuse } });
        Assert.Equal(ReplyKind.Done, replica.Probe.ExpectMsg<EntriesApplied>().Outcomes.Span[1].Kind);
        Assert.Same(misuse, Assert.Single(seen));
    }

    [Fact]
    public void Recorded_outcome_of_a_command_that_is_no_longer_supported_is_returned()
    {
        var replica = StartLedger();
        var done = replica.Apply(Script.InSession("s", 1, new Add("a", 5)))[0];

        var recalled = Recall(replica, "s", 1);
        Assert.Equal((done.Kind, done.At, new Sum(5)), (recalled.Kind, recalled.At, Decode(recalled)));
        var refused = Recall(replica, "s", 2);
        Assert.Equal((ReplyKind.Invalid, EntryId.Zero, "why not"), (refused.Kind, refused.At, Text(refused)));
        Assert.Equal(ReplyKind.SessionExpired, Recall(replica, "other", 2).Kind);
        Assert.Equal(new Sum(5), replica.Value(new Get("a")));
    }

    private static Outcome Recall(Replica replica, string session, long sequence)
    {
        var command = new SessionCommand(0, Encoding.UTF8.GetBytes(session), sequence, 0, new byte[] { 9 });
        replica.Tell(new RunQueries(new[] { new PendingQuery(7, command.Encode()) { Refusal = "why not" } }));
        return replica.Probe.ExpectMsg<QueriesRun>().Outcomes.Span[0];
    }

    /// <summary>Builds a payload in the format in which the output of Akka's JSON serializer has always been stored.</summary>
    private static byte[] Json(string text) => [1, 1, 0, 0, 0, 0, 0, .. Encoding.UTF8.GetBytes(text)];

    private Entry Vetted(object command) => Script.Write(EntryKind.VettedCommand, Encode(command));

    private Entry VettedInSession(long sequence, object command) =>
        Script.Write(EntryKind.VettedSessionCommand, new SessionCommand(0, "s"u8.ToArray(), sequence, 0, Encode(command)).Encode());

    private sealed class RecordingMachine : StateMachineActor
    {
        public RecordingMachine(List<object> seen)
        {
            Command<Misuse>(command =>
            {
                seen.Add(command);
                return null;
            });
            Snapshot(() => 0, _ => { });
        }
    }
}
