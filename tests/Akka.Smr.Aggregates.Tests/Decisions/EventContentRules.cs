using System.Text.Json.Nodes;
using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Tests.Handovers;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>Tests events whose content an earlier version would change.</summary>
public sealed class EventContentRules : IDisposable
{
    private readonly ActorSystem _system = ActorSystem.Create("content", "akka.loglevel = OFF");

    public void Dispose() => _system.Dispose();

    [Fact]
    public void Members_are_asked_again_when_an_event_first_has_a_json_node()
    {
        var shard = new LoggedShard(_system, Props.Create<Notes>(), 1);
        shard.Apply(EntryKind.DecisionsOn, []);

        var (plain, extended) = (RequiredBy(null), RequiredBy("[1]"));

        Assert.NotEqual(plain.Type, extended.Type);
        using var scope = PayloadSession.Enter(new() { ReadsAsEarlier = true });
        Assert.NotNull(UserPayload.Decode(_system.Serialization, plain.Payload));
        Assert.ThrowsAny<Exception>(() => UserPayload.Decode(_system.Serialization, extended.Payload));

        RequiredMessage RequiredBy(string? json)
        {
            var (runner, command) = (shard.Inner.Copy.Decisions!, new AggregateCommand("a", new Note("a", json)));
            var head = new LoggedDecision { At = new EntryId(new LogIndex(2), new Term(1)), Base = new LogIndex(1) };
            var (_, draft) = runner.Decide(command, runner.Decider.Prepare(command, null), null, head, PayloadFormatVersion.Second);
            return Assert.Single(draft!.Required, static message => message.Variant == 0);
        }
    }

    [Fact]
    public void Tag_with_an_unpaired_surrogate_fails_a_strict_command_but_not_an_earlier_entry()
    {
        var shard = new LoggedShard(_system, Props.Create<Notes>(), 1);
        var command = shard.Inner.Encode(new AggregateCommand("a", new Note("\ud83d\ude00", null)));

        Assert.Equal(1, shard.Apply(EntryKind.VettedCommand.Checked, command));
        var failure = Assert.IsType<InvalidOperationException>(shard.Apply(EntryKind.VettedCommand.Strict, command));

        Assert.Contains("tag has the unpaired surrogate", failure.Message, StringComparison.Ordinal);
        Assert.Equal(2, shard.Run("a", new Note("b", null)));
    }

    internal sealed record Note(string Title, string? Json);

    internal sealed record Noted(string Title, JsonNode? Body);

    internal sealed record Book(int Count);

    internal sealed class Notes : Aggregate<Book>
    {
        public Notes()
        {
            Command<Note>((_, note) =>
                Persist(new Noted(note.Title, note.Json is null ? null : JsonNode.Parse(note.Json))).Reply(static book => book.Count));
            Event<Noted>(static (book, _) => new Book(book.Count + 1));
            Tag<Noted>(static noted => [noted.Title[..1]]);
        }
    }
}
